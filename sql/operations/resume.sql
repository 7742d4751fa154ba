-- Ends a pause. The processes continue within 5 seconds.
-- @part=consume  What to resume: consume, dispatch or produce
-- @name=         For consume: the consumer, if it is not the selected one. On the command line, use --consumer instead
-- @reason        Why the pause can end; kept in the audit trail
SELECT twinbox_resume(:part, twinbox_pause_name(:part, :name, :topic, :consumer), :reason) AS resumed, NULL AS asked,
       (SELECT 'The database is on hold, and resume does not end a hold. ' || advice || '.' FROM twinbox_hold) AS note
