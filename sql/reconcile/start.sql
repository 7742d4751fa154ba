-- Returns when a consumer started, and from when on it should have every row of its topic (origin).
WITH consumer AS (
  -- A backlog, or the past that inbox-history has stored, is older than the consumer's first process.
  SELECT least(CAST(:began_at AS timestamptz), min(done_at)) AS began_at
  FROM pubsub_outbox_done
  WHERE id = ANY (ARRAY(SELECT twinbox_uuid(unnest(CAST(:first_keys AS text[])))))
  HAVING :key_parts = 'attributes.outbox_id'
),
late AS (
  -- The first keys need not include the very first event, so a consumer that began with its topic is not late.
  SELECT began_at FROM consumer WHERE reconcile_has_published(:topic, began_at - interval '15 minutes')
),
topic AS (
  SELECT min(coalesce(beginning, CASE WHEN :has_query AND (source, backfill) = (:source, '') THEN CAST(:produce_from AS timestamptz) END, 'epoch')) AS beginning
  FROM produce_watermark
  WHERE topic_name = :topic AND (backfill = '' OR watermark > coalesce(beginning, 'epoch'))
)
SELECT (TABLE consumer) AS consumer_start,
       greatest((TABLE late), beginning, CASE WHEN NOT :has_query OR beginning IS NULL THEN CAST(:produce_from AS timestamptz) END, 'epoch') AS origin,
       beginning IS NOT NULL AS has_source, :is_held OR twinbox_is_held('') AS is_held,
       cardinality(CAST(:first_keys AS text[])) > 0 AS has_received,
       -- A consumer's own database does not have the topic's outbox.
       beginning IS NOT NULL OR EXISTS (SELECT FROM pubsub_outbox WHERE topic_name = :topic)
                             OR EXISTS (SELECT FROM pubsub_outbox_scheduled WHERE topic_name = :topic)
                             OR EXISTS (SELECT FROM pubsub_outbox_done WHERE topic_name = :topic) AS has_outbox
FROM topic
