-- Counts the events that a consumer has not applied yet. Outbox and inbox may be in separate databases, so it adds to the counts passed in.
SELECT :moving + count(*) FILTER (WHERE NOT stuck) AS moving,
       :stuck + count(*) FILTER (WHERE stuck) AS stuck,
       least(now(), min(created_at) FILTER (WHERE NOT stuck), :waiting_since) AS waiting_since,
       coalesce(:cause, (SELECT min(part || ' of ' || name || ' is paused.') FROM twinbox_pause WHERE name = CASE part WHEN 'consume' THEN :consumer ELSE :topic END)) AS cause,
       -- Include the scheduled events of other topics too, because their handlers may also change the amounts that `reconcile` compares.
       concat_ws(',', :scheduled_topics, (SELECT string_agg(topic_name, ',') FROM (SELECT DISTINCT topic_name FROM pubsub_outbox_scheduled) AS each)) AS scheduled_topics,
       -- Find the time from which events can safely be republished. Older events could reach a consumer that was added after them, or one that cannot
       -- recognise them as duplicates.
       greatest(:republish_from, (
         SELECT max(CASE WHEN (SELECT count(*) > 1 OR min(value) LIKE '%message-id%' FROM twinbox_name WHERE setting = 'twinbox.consume.key' AND used_by = consumer) THEN now()
                         WHEN consumer <> :consumer THEN began_at END)
         FROM transactional_inbox_consumer
         WHERE consumer IN (SELECT used_by FROM twinbox_name WHERE setting = 'topic.name' AND value = :topic))) AS republish_from
FROM reconcile_unapplied(:topic, :consumer, :key_parts)
