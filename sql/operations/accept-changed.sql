-- Accepts that the topic's changed rows were not emitted. It covers all changed rows unless you pass ids, and it emits nothing. If a row
-- changes again, it is reported again.
-- @ids=    Only these rows: their event keys or event ids, separated by commas
-- @reason  Why the consumers do not need the new payloads, or how they got them; kept in the audit trail
WITH given AS (
  SELECT name, regexp_replace(name, '^event:', '', 'i') AS key FROM twinbox_split(:ids) AS name
),
open AS (
  SELECT id, event_key FROM produce_changed WHERE topic_name = :topic AND accepted_hash IS DISTINCT FROM payload_hash
),
named AS (
  SELECT name, id FROM given JOIN open ON event_key = key
  UNION ALL
  SELECT name, id FROM given JOIN open ON id = twinbox_uuid(key)
)
SELECT produce_accept_changed(ARRAY(SELECT id FROM named UNION ALL SELECT id FROM open WHERE NOT EXISTS (TABLE given)), :reason) AS accepted,
       NULL AS asked,
       (SELECT format('Skipped %s that changed-rows does not list: %s.', count(*), array_to_string((array_agg(name ORDER BY name))[1 : 10], ', '))
        FROM (SELECT name FROM given EXCEPT SELECT name FROM named) AS skipped
        HAVING count(*) > 0) AS note
