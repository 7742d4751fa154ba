-- Repeats calls that have been waiting since a setting changed, with their old idempotency keys. Use it only if the settings that are deployed now
-- lead to the same account at the same service as the old ones, as after rotating an API key. Otherwise, or if the changed setting is part of the
-- idempotency key, the calls are made a second time. If the calls were made with different settings, it changes nothing, and lists the ids of each set.
-- @ids     Event ids, message keys, stored:ID or groups of failures, separated by commas
-- @reason  How you know that the account is the same; kept in the audit trail
WITH given AS (
  SELECT * FROM inbox_find(:topic, :source, :consumer, :key_parts, :ids)
)
SELECT call_decide('same-account', array_agg(id), :reason) AS requested, ARRAY(SELECT name FROM given) AS asked,
       -- A single set of calls is not refused, although it can be older than the change that the operator has in mind.
       (SELECT format('These calls were first made from %s to %s. Every change of the settings since then must have kept the account, not only the latest.',
                      date_trunc('second', min(called_at)), date_trunc('second', max(called_at)))
        FROM transactional_inbox_dead_letter AS l
        JOIN transactional_inbox_call AS c USING (consumer, idempotency_key)
        WHERE l.id = ANY (ARRAY(SELECT id FROM given)) AND :consumer IN (consumer, '') AND c.settings_changed
        HAVING count(*) > 0) AS note
FROM inbox_message
WHERE id = ANY (ARRAY(SELECT id FROM given))
  AND :consumer IN (consumer, '')
