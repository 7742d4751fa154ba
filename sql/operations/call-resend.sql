-- Repeats one call with a new idempotency key. Use it if the stored response is in fact a refusal, such as {"ok": false} with status 200. If
-- the service did act on the first call, it will act twice.
-- @id       The event's id, the message key, or stored:ID
-- @refusal  Text that appears in the refusal, but never in a successful response. The stored response must contain this text
-- @reason   How you know that the call was not made; kept in the audit trail
WITH given AS (
  SELECT * FROM inbox_find(:topic, :source, :consumer, :key_parts, :id)
)
SELECT CASE
         WHEN requested > 0 THEN requested
         WHEN state = 'carried out' AND NOT is_refusal THEN twinbox_refuse('The stored response does not contain --refusal. Spaces and letter case count.')
         WHEN state = 'carried out, in use' THEN twinbox_refuse('An attempt is using the stored response. Try again when it has ended.')
         WHEN state = 'carried out, several requests'
           THEN twinbox_refuse('This would repeat the earlier requests of the call, too. Send the refused request by hand, and run call-answer.')
         WHEN state LIKE 'unknown%' THEN twinbox_refuse('This call has no stored response. See docs/call-an-external-service.md#a-refusal-with-status-200.')
         ELSE 0
       END AS requested,
       ARRAY(SELECT name FROM given) AS asked
FROM (SELECT min(state), bool_or(strpos(c.answer, :refusal) > 0),
             CASE WHEN (SELECT count(*) FROM given) > 1 OR current_setting('twinbox.groups') <> ''
                  THEN twinbox_refuse('Run call-resend for one message at a time. failure-group lists the messages of a group.')
                  ELSE call_decide('resend', array_agg(id), :reason, ARRAY[CAST(:refusal AS text)]) END
      FROM inbox_call AS m
      LEFT JOIN transactional_inbox_call AS c ON (c.consumer, c.idempotency_key) = (m.consumer, m.key)
      WHERE id = ANY (ARRAY(SELECT id FROM given)) AND :consumer IN (m.consumer, '')) AS repair (state, is_refusal, requested)
