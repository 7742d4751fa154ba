-- Returns when a consumer started, and the time (origin) from which `reconcile` expects it to have all events of its topic.
WITH consumer AS (
  -- A subscription collects events before its consumer first runs, so date the consumer's start back to the oldest event it received.
  -- This also covers the past events that `inbox-history` has imported.
  SELECT least(CAST(:began_at AS timestamptz), min(done_at)) AS began_at
  FROM pubsub_outbox_done
  WHERE id = ANY (ARRAY(SELECT twinbox_uuid(unnest(CAST(:first_keys AS text[])))))
  HAVING :key_parts = 'attributes.outbox_id'
),
late AS (
  -- Detect a consumer that was added after its topic began to publish, because it is not expected to have the earlier events. The consumer's start
  -- time is only an estimate, so allow a margin of 15 minutes.
  SELECT began_at FROM consumer WHERE reconcile_has_published(:topic, began_at - interval '15 minutes')
),
topic AS (
  SELECT min(coalesce(beginning, CASE WHEN :has_query AND (source, backfill) = (:source, '') THEN CAST(:produce_from AS timestamptz) END, 'epoch')) AS beginning
  FROM produce_watermark
  WHERE topic_name = :topic AND (backfill = '' OR watermark > coalesce(beginning, 'epoch'))
)
SELECT (TABLE consumer) AS consumer_start,
       greatest((TABLE late), beginning, CASE WHEN NOT :has_query OR beginning IS NULL THEN CAST(:produce_from AS timestamptz) END, 'epoch') AS origin,
       -- consumer_origin is NULL unless the consumer has begun after its topic.
       greatest((TABLE late), CASE WHEN NOT :has_query AND CAST(:produce_from AS timestamptz) > coalesce(beginning, 'epoch')
                                   THEN CAST(:produce_from AS timestamptz) END) AS consumer_origin,
       beginning IS NOT NULL AS has_source, :is_held OR twinbox_is_held('') AS is_held,
       cardinality(CAST(:first_keys AS text[])) > 0 AS has_received,
       -- has_outbox is false if the consumer has its own database, separate from the topic's outbox.
       beginning IS NOT NULL OR EXISTS (SELECT FROM pubsub_outbox WHERE topic_name = :topic)
                             OR EXISTS (SELECT FROM pubsub_outbox_scheduled WHERE topic_name = :topic)
                             OR EXISTS (SELECT FROM pubsub_outbox_done WHERE topic_name = :topic) AS has_outbox
FROM topic
