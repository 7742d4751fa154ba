-- Counts the events that are on their way to a consumer, and those that are stuck. All events from before "since" have settled.
SELECT count(*) FILTER (WHERE NOT stuck) AS moving,
       count(*) FILTER (WHERE stuck) AS stuck,
       least(now(), min(created_at) FILTER (WHERE NOT stuck),
             -- What was in Pub/Sub when the consumer was paused is still there.
             (SELECT paused_at - interval '15 minutes' FROM twinbox_pause WHERE part = 'consume' AND name = :consumer)) AS since,
       (SELECT min(part || ' of ' || name) FROM twinbox_pause WHERE name = CASE part WHEN 'consume' THEN :consumer ELSE :topic END) AS paused
FROM reconcile_unapplied(:topic, :consumer, :key_parts)
