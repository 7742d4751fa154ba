-- Lists the new events, in the order of the query. Their content is fetched last, because it would slow the sorting down.
SELECT content.*
FROM (SELECT page, line, place FROM judged WHERE state = 'new' ORDER BY page, line) AS event,
     LATERAL (SELECT event_key, coalesce(fields, '{}') AS fields, to_char(watermark AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"') AS watermark,
                     topic_name, ordering_key, attributes, twinbox_text(payload) AS payload
              FROM previewed
              WHERE ctid = place
              OFFSET 0) AS content
ORDER BY page, line
