-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

-- The result column "forgotten" means that the external service may no longer remember the idempotency key, so a retry is unsafe.
-- It is also true for a retry with repeat-call=0s.
-- The parameter one_suffix is true if at most one step of call.camel.yaml sets the header Idempotency-Key.
CREATE OR REPLACE FUNCTION call_begin(
  its_consumer text, its_key text, waits_for text, stored boolean, its_route text, one_suffix boolean, repeat_call interval)
RETURNS TABLE (call_key text, response text, first_made timestamptz, forgotten boolean, route_changed boolean, maybe_busy boolean, began timestamptz)
LANGUAGE plpgsql
-- With the default of 1,000 rows, PostgreSQL would plan the caller's statement anew for every message.
ROWS 1
SET search_path FROM CURRENT
-- If another transaction has locked the call to apply or repair its message, give up soon, because waiting ties up a connection.
SET lock_timeout TO '500ms'
AS $$
DECLARE
  once CONSTANT boolean := repeat_call = interval '0';
  known transactional_inbox_call;
  first boolean;
BEGIN
  IF EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = its_key)
     OR NOT stored AND EXISTS (
       SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND dead_letter_key = 'key:' || its_key AND due_at < 'infinity'
       UNION ALL
       SELECT FROM transactional_inbox_dead_letter WHERE consumer = its_consumer AND ordering_key = waits_for AND discarded_at IS NULL) THEN
    RETURN;
  END IF;
  began := clock_timestamp();
  -- Insert the call's row. If the row exists, DO UPDATE ... WHERE false locks it without changing it.
  INSERT INTO transactional_inbox_call (consumer, idempotency_key, route_version, running, at_most_once)
  VALUES (its_consumer, its_key, its_route, ARRAY[began], once)
  ON CONFLICT ON CONSTRAINT transactional_inbox_call_pkey DO UPDATE SET answer = NULL WHERE false;
  first := FOUND;
  -- Check the inbox again, because the transaction that held the call's lock may have applied or discarded the message.
  IF EXISTS (SELECT FROM transactional_inbox WHERE consumer = its_consumer AND idempotency_key = its_key) THEN
    DELETE FROM transactional_inbox_call WHERE consumer = its_consumer AND idempotency_key = its_key AND first;
    RETURN;
  END IF;
  IF first THEN
    RETURN QUERY SELECT its_key, CAST(NULL AS text), now(), false, false, false, began;
    RETURN;
  END IF;
  -- Block the retry of an at-most-once call if an earlier attempt may have succeeded. Do not increment open_calls (the attempts that may have
  -- succeeded), or the call would stay blocked even if the earlier attempt turns out to have failed.
  UPDATE transactional_inbox_call
  SET at_most_once = true
  WHERE consumer = its_consumer
    AND idempotency_key = its_key
    AND (once OR at_most_once)
    AND open_calls > 0
    AND answer IS NULL
    AND NOT waived
  RETURNING * INTO known;
  IF FOUND THEN
    RETURN QUERY
      SELECT its_key || CASE WHEN known.key_number > 1 THEN '/' || known.key_number ELSE '' END,
             known.answer, known.called_at, true, false, call_is_in_flight(known.running, NULL, NULL), began;
    RETURN;
  END IF;
  UPDATE transactional_inbox_call
  SET called_at = CASE WHEN open_calls = 0 THEN now() ELSE called_at END,
      route_version = CASE
                        WHEN open_calls = 0 THEN its_route
                        -- A call begun by Twinbox 0.3.0 has no route_version. Treat its route as unchanged only if a retry would send the same
                        -- idempotency key as 0.3.0 did. The key differs if several steps set it, or if it is not Latin-1.
                        WHEN route_version IS NULL AND one_suffix AND its_key ~ '^(?! )[ -~\u00A0-\u00FF]*(?<! )$' THEN its_route
                        ELSE coalesce(route_version, '0.3.0')
                      END,
      at_most_once = once,
      open_calls = open_calls + 1,
      running = ARRAY(SELECT at FROM unnest(running) AS at WHERE call_is_in_flight(ARRAY[at], NULL, NULL)) || began
  WHERE consumer = its_consumer
    AND idempotency_key = its_key
  RETURNING * INTO known;
  RETURN QUERY
    SELECT its_key || CASE WHEN known.key_number > 1 THEN '/' || known.key_number ELSE '' END,
           known.answer,
           known.called_at,
           known.called_at < now() - repeat_call,
           known.route_version <> its_route,
           -- Assume that the service has finished processing a request after an hour.
           known.open_calls > 1 AND known.called_at > now() - interval '1 hour',
           began;
END
$$;
