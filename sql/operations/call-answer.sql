-- Applies a stored message whose call was made, using the response that you have looked up at the external service. Your response replaces
-- any stored response.
-- @id      The event's id, the message key, or stored:ID. With repeat-call=0s, you can also pass a group of failures, or several ids separated by commas
-- @answer  The response, as handle.camel.yaml expects it in ${variable.response}
-- @reason  Your reason, such as an incident number; kept in the audit trail
WITH answered_before AS (
  -- Include the messages that an earlier `call-answer` took out of this group of failures, so that a rerun can correct a wrong response.
  SELECT l.id
  FROM transactional_inbox_call AS c
  JOIN transactional_inbox_dead_letter AS l ON l.consumer = c.consumer AND l.dead_letter_key = 'key:' || c.idempotency_key
  WHERE c.answered_group = substring(CAST(:id AS text) FROM '^(group-[0-9a-f]+)[0-9a-f-]*$') AND l.discarded_at IS NULL
),
given AS (
  SELECT * FROM inbox_find(:topic, :source, :consumer, :key_parts, :id) WHERE id IS NOT NULL OR NOT EXISTS (TABLE answered_before)
  UNION
  SELECT id, CAST(id AS text) FROM answered_before
),
chosen AS (
  SELECT array_agg(id) AS ids, count(DISTINCT m.consumer) = 1 AND bool_and(at_most_once IS TRUE) AS share_response,
         bool_and(call_state = 'unknown') AS is_unknown
  FROM inbox_message AS m
  LEFT JOIN transactional_inbox_call AS c ON c.consumer = m.consumer AND c.idempotency_key = m.key
  WHERE id = ANY (ARRAY(SELECT id FROM given))
    AND :consumer IN (m.consumer, '')
)
SELECT CASE
         WHEN share_response AND (several OR is_unknown) THEN call_answer_all(ids, :answer, :reason)
         WHEN several AND ids IS NOT NULL
           THEN twinbox_refuse('Only calls with repeat-call=0s can share a response. Run call-answer for one message at a time. failure-group lists the messages of a group.')
         ELSE call_answer(ids[1], :answer, :reason)
       END AS requested,
       ARRAY(SELECT name FROM given) AS asked
FROM chosen, (SELECT count(*) > 1 FROM given) AS named (several)
