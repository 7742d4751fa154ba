-- Adds this database's unapplied events to the given counts. Also returns waiting_since, when the oldest event in flight was created.
SELECT :moving + count(*) FILTER (WHERE NOT stuck) AS moving,
       :stuck + count(*) FILTER (WHERE stuck) AS stuck,
       least(now(), min(created_at) FILTER (WHERE NOT stuck), :waiting_since) AS waiting_since,
       coalesce(:cause, (SELECT min(part || ' of ' || name || ' is paused.') FROM twinbox_pause WHERE name = CASE part WHEN 'consume' THEN :consumer ELSE :topic END)) AS cause,
       -- List all topics with scheduled events, because any scheduled event may change the ledger, directly or through follow-up events.
       concat_ws(',', :scheduled_topics, (SELECT string_agg(topic_name, ',') FROM (SELECT DISTINCT topic_name FROM pubsub_outbox_scheduled) AS each)) AS scheduled_topics,
       -- Find the time from which events can safely be republished. Every consumer of the topic receives a republished event, even one that was
       -- added after the event, or that would not recognise it as a duplicate.
       greatest(:republish_from, (
         SELECT max(CASE WHEN (SELECT count(*) > 1 OR min(value) LIKE '%message-id%' FROM twinbox_name WHERE setting = 'twinbox.consume.key' AND used_by = consumer) THEN now()
                         WHEN consumer <> :consumer THEN began_at END)
         FROM transactional_inbox_consumer
         WHERE consumer IN (SELECT used_by FROM twinbox_name WHERE setting = 'topic.name' AND value = :topic))) AS republish_from
FROM reconcile_unapplied(:topic, :consumer, :key_parts)
