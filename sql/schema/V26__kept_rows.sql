-- A call keeps the rows of a lookup together with the values that it had, and only while a request depends on them.

ALTER TABLE transactional_inbox_call ADD kept_rows jsonb;

COMMENT ON COLUMN transactional_inbox_call.kept_rows IS
  'By lookup: a hash of its values, its rows, and how many attempts have made a request with them that may have taken effect (uses).';
COMMENT ON COLUMN transactional_inbox_call.lookups IS 'The rows that pods of 0.5.0 have kept, by statement.';

-- Neither version can use the other's rows, and new ones could change a request under the same key.
CREATE OR REPLACE FUNCTION call_forget_lookups()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  IF NEW.open_calls = 0 THEN
    NEW.lookups := NULL;
    NEW.kept_rows := NULL;
  ELSIF NEW.lookups IS NOT NULL AND NEW.kept_rows IS NOT NULL THEN
    RAISE EXCEPTION 'Another version of Twinbox has begun this call, and this one might repeat it with other values. Replay it with that version, or look at the service, then run call-answer or call-never-made';
  END IF;
  RETURN NEW;
END
$$;

COMMENT ON FUNCTION call_forget_lookups() IS
  'If no call may have taken effect, the next one reads the tables as they are then. Otherwise only the version that has kept rows may go on.';

CREATE OR REPLACE TRIGGER transactional_inbox_call_forget_lookups
BEFORE UPDATE ON transactional_inbox_call
FOR EACH ROW
WHEN (NEW.lookups IS NOT NULL OR NEW.kept_rows IS NOT NULL)
EXECUTE FUNCTION call_forget_lookups();

-- As in V20, but for the advice on calls that may have taken effect.
CREATE OR REPLACE FUNCTION twinbox_repairs(part text, state text, call_state text, has_key boolean)
RETURNS TABLE (repairs text, advice text)
LANGUAGE sql
IMMUTABLE
AS $$
  SELECT repairs, advice
  FROM (VALUES
    (1, state NOT IN ('dead', 'failing') OR state IS NULL, NULL, NULL),
    (2, part = 'outbox' AND state = 'dead', 'outbox-replay, outbox-discard', 'Pub/Sub has rejected them too many times. Fix the cause, then replay them.'),
    (3, part = 'outbox', 'outbox-discard', 'Pub/Sub has rejected them. They are sent again by themselves.'),
    (4, NOT has_key, 'inbox-assign-key, inbox-discard', 'They arrived without a key. Assign one and replay them, or discard those whose event is applied.'),
    (5, call_state = 'in flight', NULL, 'Their calls are in flight. Wait until they have ended.'),
    (6, call_state = 'unknown' AND state = 'dead', 'call-answer, call-never-made, inbox-replay',
        'Their calls may have taken effect. If the error is one that you can fix, fix it and replay them: a replay never uses a new key. Otherwise look up each idempotency key at the service. If it has done what was asked, apply the message with its response. Call again with a new key only if it has carried out no request of the call, and will not.'),
    (7, call_state = 'unknown', 'inbox-replay, call-answer',
        'Their calls may have taken effect. They are repeated with the same idempotency key, which is safe. If you find one at the service, you can apply its message with the response.'),
    (8, call_state = 'carried out', 'inbox-replay, call-answer',
        'Their calls took effect, and their responses are stored. Fix the handler and replay them, which makes no second call. Discarding them would not undo the calls.'),
    (9, call_state = 'not carried out', 'inbox-replay, call-repeat, inbox-discard',
        'No call of theirs has taken effect. Fix the cause and replay them. If the service repeats its error for the old idempotency key, use a new one.'),
    (10, state = 'dead', 'inbox-replay, inbox-discard', 'The handler has failed too many times. Fix it or its data, then replay them.'),
    (11, true, 'inbox-replay, inbox-discard', 'They are tried again by themselves, with growing pauses. A replay tries them now.')
  ) AS rule (n, applies, repairs, advice)
  WHERE applies
  ORDER BY n
  LIMIT 1
$$;
