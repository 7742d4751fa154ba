-- Says why produce would reject a row of the topic's query. Returns nothing for a valid one.
SELECT concat_ws(': ', left(checked.event_key, 200), checked.refusal)
FROM json_to_record(CAST(:event AS json))
       AS event (topic_name text, attributes text, ordering_key text, event_key text, watermark timestamptz),
     produce_check_rows(:topic, 'twinbox-test', ARRAY[event.event_key], ARRAY[CAST(:payload AS bytea)], ARRAY[event.attributes],
                        ARRAY[event.ordering_key], ARRAY[event.topic_name], ARRAY[event.watermark]) AS checked
WHERE checked.refusal IS NOT NULL
