-- Adds the events that this database knows to be on their way to a consumer, or stuck. All from before waiting_since have settled.
SELECT :moving + count(*) FILTER (WHERE NOT stuck) AS moving,
       :stuck + count(*) FILTER (WHERE stuck) AS stuck,
       least(now(), min(created_at) FILTER (WHERE NOT stuck), :waiting_since) AS waiting_since,
       coalesce(:cause, (SELECT min(part || ' of ' || name || ' is paused.') FROM twinbox_pause WHERE name = CASE part WHEN 'consume' THEN :consumer ELSE :topic END)) AS cause
FROM reconcile_unapplied(:topic, :consumer, :key_parts)
