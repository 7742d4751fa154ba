-- Ends a pause. The processes continue within 5 seconds, unless there is another pause.
-- @part=consume  What to resume: consume, dispatch or produce
-- @name=         For consume: the consumer, if it is not the selected one. On the command line, use --consumer instead
-- @reason        Why the pause can end; kept in the audit trail
-- @pause=        The reason with which the pause began, or its part before a colon. Only that pause ends. You can leave it out if there is only one
SELECT twinbox_resume(:part, twinbox_pause_name(:part, :name, :topic, :consumer), :pause, :reason) AS resumed, NULL AS asked,
       (SELECT 'The database is on hold, and resume does not end a hold. ' || advice || '.' FROM twinbox_hold) AS note
