-- Accepts that the topic's changed rows were not emitted. It covers all changed rows unless you pass ids, and it emits nothing. If a row
-- changes again, it is reported again.
-- @ids=    Only these rows: their event keys or event ids, separated by commas
-- @reason  Why the consumers do not need the new payloads, or how they got them; kept in the audit trail
WITH given AS (
  SELECT * FROM outbox_find(:topic, :source, :ids)
),
open AS (
  SELECT id FROM produce_changed WHERE topic_name = :topic AND accepted_hash IS DISTINCT FROM payload_hash
)
SELECT produce_accept_changed(ARRAY(SELECT id FROM open WHERE id IN (SELECT id FROM given) OR NOT EXISTS (TABLE given)), :reason) AS accepted,
       NULL AS asked,
       (SELECT format('Skipped %s that changed-rows does not list: %s.', count(*),
                      (SELECT string_agg(twinbox_key_of(first), ', ') FROM unnest((array_agg(given.name ORDER BY given.name))[1 : 10]) AS first))
        FROM given LEFT JOIN open USING (id)
        WHERE open.id IS NULL
        HAVING count(*) > 0) AS note
