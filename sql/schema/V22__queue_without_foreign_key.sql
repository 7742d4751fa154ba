-- The queue's foreign key read the outbox for each new event. Unrelated SERIALIZABLE transactions of a service then seemed to depend on
-- each other, and failed. A trigger now keeps the part of it that matters: a queued event cannot be deleted.

CREATE FUNCTION pubsub_outbox_keep_queued()
RETURNS trigger
LANGUAGE plpgsql
SET search_path FROM CURRENT
AS $$
BEGIN
  IF EXISTS (SELECT FROM pubsub_outbox_queue WHERE seq = ANY (ARRAY(SELECT seq FROM deleted))) THEN
    RAISE EXCEPTION 'An event that is still queued cannot be deleted. Run outbox-discard first.' USING ERRCODE = 'foreign_key_violation';
  END IF;
  RETURN NULL;
END
$$;

-- Services lock the outbox first and dispatch the queue, so either order would meet one of them halfway. The first lock stops the services
-- and lets dispatch read on, the second stops dispatch, and then the outbox is free.
SELECT twinbox_lock_with_retries('
  LOCK pubsub_outbox IN SHARE ROW EXCLUSIVE MODE;
  LOCK pubsub_outbox_queue IN ACCESS EXCLUSIVE MODE;
  LOCK pubsub_outbox IN ACCESS EXCLUSIVE MODE');

ALTER TABLE pubsub_outbox_queue DROP CONSTRAINT pubsub_outbox_queue_seq_fkey;

CREATE TRIGGER pubsub_outbox_keep_queued
  AFTER DELETE ON pubsub_outbox
  REFERENCING OLD TABLE AS deleted
  FOR EACH STATEMENT
  EXECUTE FUNCTION pubsub_outbox_keep_queued();

-- As in V11, but for the lock. R__roles.sql sets its final search path.
CREATE OR REPLACE FUNCTION outbox_republish(ids uuid[], reason text)
RETURNS bigint
LANGUAGE plpgsql
SECURITY DEFINER
SET search_path FROM CURRENT
SET plan_cache_mode TO force_custom_plan
AS $$
DECLARE
  republished text[];
BEGIN
  WITH queued AS (
    INSERT INTO pubsub_outbox_queue (seq, topic_name, ordering_key)
    SELECT seq, topic_name, ordering_key
    FROM pubsub_outbox
    WHERE id = ANY (ids)
    -- Keeps retention from deleting the event meanwhile.
    FOR KEY SHARE
    ON CONFLICT DO NOTHING
    RETURNING seq
  ),
  event AS (
    SELECT seq, id,
           attributes || jsonb_build_object('outbox_created_at', to_char(created_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')) AS attributes
    FROM pubsub_outbox
    JOIN queued USING (seq)
  ),
  -- Tells a consumer that has lost the event since when its call may have been made.
  marked AS (
    UPDATE pubsub_outbox AS o
    SET attributes = event.attributes
    FROM event
    JOIN pubsub_outbox_done AS done USING (id)
    WHERE o.seq = event.seq
      AND done.message_id IS NOT NULL
      AND outbox_refusal(o.topic_name, o.payload, event.attributes, o.ordering_key) IS NULL
  )
  SELECT array_agg(CAST(id AS text)) INTO republished FROM event;
  RETURN twinbox_audit_add('outbox_republish', reason, republished);
END
$$;
