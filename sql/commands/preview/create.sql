-- Creates the temporary table in which the rows of a query are counted, so that memory does not grow with them.
CREATE TEMPORARY TABLE previewed (
  page int, line bigint, id uuid, payload_hash bytea, known_hash bytea, attributes_hash bigint, known_attributes bigint, refusal text, event_key text,
  watermark timestamptz, fields text[], topic_name text, ordering_key text, attributes text, payload bytea);

-- If several rows have the same new event id, `produce` emits only the first. A later row counts as changed if its content differs.
CREATE TEMPORARY VIEW judged AS
SELECT *,
       CASE WHEN refusal IS NOT NULL THEN CASE WHEN row_number() OVER event = 1 THEN 'rejected' END
            WHEN content_hash <> first_hash THEN CASE WHEN count(*) FILTER (WHERE content_hash <> first_hash) OVER event = 1 THEN 'changed' END
            WHEN count(*) FILTER (WHERE content_hash = first_hash) OVER event = 1 THEN CASE WHEN known_hash IS NULL THEN 'new' ELSE 'known' END
       END AS state
FROM (SELECT *, ctid AS place, coalesce(known_hash, first_value(payload_hash) OVER same) AS first_hash,
             produce_content_hash(payload_hash, attributes_hash,
                                  CASE WHEN known_hash IS NULL THEN first_value(attributes_hash) OVER same ELSE known_attributes END) AS content_hash
      FROM previewed
      WINDOW same AS (PARTITION BY id ORDER BY page, line)) AS row
WINDOW event AS (PARTITION BY id ORDER BY page, line ROWS UNBOUNDED PRECEDING);
