-- Returns whether any of the ids that an operator passed to a repair exists. If the repair changed nothing, this shows whether the work was
-- already done or the ids were wrong.
WITH asked AS (
  SELECT unnest((CAST(:asked AS text[]))[1 : 1000]) AS id
)
-- A group of failures counts as already repaired only if it is in the audit trail and is now empty. If it still has failures, the repair has
-- skipped them because they belong to another topic or consumer.
SELECT EXISTS (SELECT FROM asked
               WHERE EXISTS (SELECT FROM twinbox_audit WHERE asked.id = ANY (groups))
                 AND NOT EXISTS (SELECT FROM twinbox_failure WHERE group_id = asked.id))
    OR CASE :side
         WHEN 'outbox' THEN EXISTS (SELECT FROM asked, outbox_origin(twinbox_uuid(id)) WHERE :topic IN (topic_name, '') AND topic_name IS NOT NULL)
         ELSE EXISTS (
           SELECT
           FROM twinbox_readings(:topic, :source, :consumer, :key_parts, ARRAY(TABLE asked)) AS r
           LEFT JOIN inbox_message AS m ON m.id = r.stored
           WHERE CASE
                   WHEN m.id IS NOT NULL THEN :consumer IN (m.consumer, '')
                   -- A stored message's row is deleted when the message is applied. So its id counts as found if it was ever assigned, even
                   -- if the row is gone.
                   WHEN r.kind = 'stored' THEN r.is_known
                   ELSE EXISTS (SELECT FROM transactional_inbox WHERE consumer = r.consumer AND idempotency_key = r.key)
                 END)
       END
