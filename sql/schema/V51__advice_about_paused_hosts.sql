-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION twinbox_error_kind(error text)
RETURNS bigint
LANGUAGE sql
IMMUTABLE
RETURN hashtextextended(coalesce(substring(error FROM '\.yaml:\d+:'), '')
                        || coalesce(substring(error FROM 'answered \d+'), '')
                        || coalesce(substring(error FROM 'postponed, because \S+'), '')
                        || regexp_replace(left(error, 300), '[\w-]*\d[\w-]*', '', 'g'), 0);

COMMENT ON FUNCTION twinbox_error_kind(text) IS
  'A hash of what errors of one cause have in common: the line of the route, the status or host of a call, and the text without ids, numbers and times.';

CREATE OR REPLACE FUNCTION twinbox_repairs(part text, state text, call_state text, has_key boolean)
RETURNS TABLE (repairs text, advice text)
LANGUAGE sql
STABLE
SET search_path FROM CURRENT
AS $$
  SELECT repairs, advice
  FROM (VALUES
    (1, state NOT IN ('dead', 'failing') OR state IS NULL, NULL, NULL),
    (2, part = 'outbox' AND state = 'dead', 'outbox-replay, outbox-discard', 'Pub/Sub has rejected them too many times. Fix the cause, then replay them.'),
    (3, part = 'outbox', 'outbox-discard', 'Pub/Sub has rejected them. They are sent again by themselves.'),
    (4, NOT has_key, 'inbox-assign-key, inbox-discard', 'They arrived without a key. Assign one and replay them, or discard those whose event is applied.'),
    (5, state = 'failing' AND call_state IN ('unknown', 'unknown, partly done'), 'inbox-replay, call-answer',
        'Their calls may have taken effect. They are repeated with the same idempotency key, which is safe. If you find one at the service, you can apply its message with the response.'),
    (5, state = 'failing' AND call_state = 'not carried out', 'inbox-replay, call-repeat, inbox-discard',
        'None of their calls was made, and they are retried automatically. A replay retries them now, unless their host is paused. To end such a pause early, restart consume. If the service repeats an old error for the idempotency key, use a new one.'),
    (7, state = 'dead', 'inbox-replay, inbox-discard', 'The handler has failed too many times. Fix it or its data, then replay them.'),
    (8, true, 'inbox-replay, inbox-discard', 'They are tried again by themselves, with growing pauses. A replay tries them now.')
    UNION ALL
    SELECT 6, advice IS NOT NULL, repairs, advice FROM call_rule WHERE call_rule.state = call_state
  ) AS rule (n, applies, repairs, advice)
  WHERE applies
  ORDER BY n
  LIMIT 1
$$;
