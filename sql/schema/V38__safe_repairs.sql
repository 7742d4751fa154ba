-- What repairs need to know of a message is in columns, not in the words of its error. R__roles.sql sets the final search paths.

SELECT twinbox_lock_with_retries('LOCK transactional_inbox_dead_letter, transactional_inbox_call IN ACCESS EXCLUSIVE MODE');

ALTER TABLE transactional_inbox_call ADD final_error text;
ALTER TABLE transactional_inbox_dead_letter ADD waited_at timestamptz;

COMMENT ON COLUMN transactional_inbox_call.final_error IS 'The error that has left a call at most once to an operator. A replay keeps it.';
COMMENT ON COLUMN transactional_inbox_dead_letter.waited_at IS 'Equals last_dead_at if the last attempt has only waited for a lock.';

CREATE FUNCTION inbox_read_old_error()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
BEGIN
  IF new.reason LIKE '%Waiting for a lock that another transaction holds' THEN
    new.waited_at := new.last_dead_at;
  END IF;
  IF new.reason LIKE '%with repeat-call=0s it is never repeated. Look at the service, then run call-answer or call-never-made' THEN
    UPDATE transactional_inbox_call SET final_error = new.reason
    WHERE consumer = new.consumer AND idempotency_key = new.idempotency_key AND final_error IS NULL;
  END IF;
  RETURN new;
END
$$;

COMMENT ON FUNCTION inbox_read_old_error() IS 'Fills the columns that pods of 0.6.0 and earlier do not know, from the errors that they store.';

CREATE TRIGGER transactional_inbox_dead_letter_read_old_error
BEFORE INSERT OR UPDATE OF reason ON transactional_inbox_dead_letter
FOR EACH ROW EXECUTE FUNCTION inbox_read_old_error();

UPDATE transactional_inbox_dead_letter
SET reason = reason
WHERE discarded_at IS NULL AND reason LIKE ANY ('{%Waiting for a lock%,%call-never-made%}');

-- As in V36, with the last column added.
CREATE OR REPLACE VIEW twinbox_pause_status AS
SELECT part, name, paused_at, who, reason,
       (SELECT count(*) FROM twinbox_process AS r WHERE r.confirmed = p.id AND seen_at > now() - interval '1 minute') AS confirmed,
       (SELECT string_agg(process, ', ' ORDER BY process)
        FROM (SELECT process || CASE WHEN seen_at < now() - interval '15 seconds' THEN ' (does not respond)' ELSE '' END
              FROM twinbox_process AS r
              WHERE (r.part, r.name) = (p.part, p.name) AND r.confirmed IS DISTINCT FROM p.id AND seen_at > now() - interval '1 minute'
              UNION ALL
              SELECT 'a process of 0.5.0 or earlier, which cannot be paused'
              FROM transactional_inbox_consumer
              WHERE p.part = 'consume' AND consumer = p.name AND old_seen_at > now() - interval '1 minute') AS running (process)) AS still_running,
       (SELECT count(*) FROM twinbox_process AS r
        WHERE (r.part, r.name) = (p.part, p.name) AND r.confirmed IS DISTINCT FROM p.id
          AND seen_at > now() - interval '1 minute' AND seen_at < now() - interval '15 seconds') AS not_responding
FROM twinbox_pause AS p;

-- As in V9, but for the new columns.
CREATE OR REPLACE FUNCTION call_repeat(ids bigint[], never_made boolean, reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  -- While the calls are locked, none of them begins. The next statement sees those that have begun.
  SELECT
  FROM transactional_inbox_dead_letter AS l
  JOIN transactional_inbox_call AS c USING (consumer, idempotency_key)
  WHERE l.id = ANY (ids)
  FOR UPDATE;

  WITH repeated AS (
    UPDATE transactional_inbox_call AS c
    SET key_number = key_number + 1,
        open_calls = 0,
        final_error = NULL
    FROM inbox_message AS m
    WHERE m.id = ANY (ids)
      AND m.state NOT IN ('discarded', 'applied')
      AND m.call_state = CASE WHEN never_made THEN 'unknown' ELSE 'not carried out' END
      AND c.consumer = m.consumer
      AND c.idempotency_key = m.key
    RETURNING m.id
  ),
  replayed AS (
    UPDATE transactional_inbox_dead_letter
    SET replay = true
    WHERE id IN (SELECT id FROM repeated)
    RETURNING id
  )
  SELECT twinbox_audit_add(CASE WHEN never_made THEN 'call_never_made' ELSE 'call_repeat' END, reason, array_agg(CAST(id AS text)))
  FROM replayed
$$;
