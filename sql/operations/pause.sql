-- Stops a consumer, or the topic's dispatch or produce, in all its processes until resume. It takes effect within 15 seconds, and work
-- that has begun is finished. Events wait where they are, in their order.
-- @part=consume  What to pause: consume, dispatch or produce
-- @name=         For consume: the consumer, if it is not the selected one. On the command line, use --consumer instead
-- @reason        Why, for example an incident number; shown in the overview, and kept in the audit trail
SELECT part, name, paused_at, who, reason, confirmed, still_running
FROM twinbox_pause(:part, twinbox_pause_name(:part, :name, :topic, :consumer), :reason)
