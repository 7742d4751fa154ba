-- Returns the key of each event in a repair. A rejected row is recorded under the id that its event would get.
SELECT coalesce(rejected.event_key, twinbox_key_of(event))
FROM unnest(CAST(:events AS text[])) WITH ORDINALITY AS list (event, n)
LEFT JOIN (SELECT DISTINCT CAST(outbox_event_id(topic_name, source, event_key) AS text) AS event, event_key
           FROM produce_reject
           WHERE :action = 'produce_clear_rejects') AS rejected USING (event)
ORDER BY n
