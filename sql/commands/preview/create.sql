-- Creates the temporary table in which the rows of a query are counted, so that memory does not grow with them.
CREATE TEMPORARY TABLE previewed (
  page int, line bigint, id uuid, payload_hash bytea, known_hash bytea, refusal text, event_key text, watermark timestamptz,
  fields text[], topic_name text, ordering_key text, attributes text, payload bytea);

-- If several rows have the same new event id, `produce` emits only the first. A later row counts as changed if its payload differs.
CREATE TEMPORARY VIEW judged AS
SELECT *,
       CASE WHEN refusal IS NOT NULL THEN CASE WHEN row_number() OVER event = 1 THEN 'rejected' END
            WHEN payload_hash <> first_hash THEN CASE WHEN count(*) FILTER (WHERE payload_hash <> first_hash) OVER event = 1 THEN 'changed' END
            WHEN count(*) FILTER (WHERE payload_hash = first_hash) OVER event = 1 THEN CASE WHEN known_hash IS NULL THEN 'new' ELSE 'known' END
       END AS state
FROM (SELECT *, ctid AS place, coalesce(known_hash, first_value(payload_hash) OVER (PARTITION BY id ORDER BY page, line)) AS first_hash FROM previewed) AS row
WINDOW event AS (PARTITION BY id ORDER BY page, line ROWS UNBOUNDED PRECEDING);
