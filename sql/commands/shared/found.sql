-- Returns whether any id that was passed to a repair command exists. This tells "already repaired" from "wrong id" when the command changed nothing.
WITH asked AS (
  SELECT unnest((CAST(:asked AS text[]))[1 : 1000]) AS id
)
-- A group of failures counts as repaired only if it is now empty. The audit trail alone is no proof, because a repair skips the failures of other
-- topics and consumers.
SELECT EXISTS (SELECT FROM asked
               WHERE starts_with(id, 'group-') AND substring(id FROM '^group-[0-9a-f]+') IN (SELECT unnest(groups) FROM twinbox_audit)
                 AND NOT EXISTS (SELECT FROM twinbox_group(asked.id)))
    OR CASE :side
         WHEN 'outbox' THEN EXISTS (SELECT FROM asked, outbox_origin(twinbox_uuid(id)) WHERE :topic IN (topic_name, '') AND topic_name IS NOT NULL)
         ELSE EXISTS (
           SELECT
           FROM twinbox_readings(:topic, :source, :consumer, :key_parts, ARRAY(TABLE asked)) AS r
           LEFT JOIN inbox_message AS m ON m.id = r.stored
           WHERE CASE
                   WHEN m.id IS NOT NULL THEN :consumer IN (m.consumer, '')
                   -- Accept the id of a stored message that no longer exists, because applying a message deletes its row.
                   WHEN r.kind = 'stored' THEN r.is_known
                   ELSE EXISTS (SELECT FROM transactional_inbox WHERE consumer = r.consumer AND idempotency_key = r.key)
                 END)
       END
