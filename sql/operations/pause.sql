-- Pauses a consumer, or the topic's dispatch or produce, until you resume it. All its processes stop taking new work within 15 seconds, and
-- finish the work that they have begun. Events stay where they are, and keep their order.
-- @part=consume  What to pause: consume, dispatch or produce
-- @name=         For consume: the consumer, if it is not the selected one. On the command line, use --consumer instead
-- @reason        Your reason, such as an incident number. It names the pause, is shown in the overview, and is kept in the audit trail
SELECT part, name, paused_at, who, reason, confirmed, still_running
FROM twinbox_pause(:part, twinbox_pause_name(:part, :name, :topic, :consumer), :reason)
