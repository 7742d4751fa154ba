-- Lets the next run of the query emit more new events than twinbox.produce.max-events. Check the events with the command preview first.
-- A second allowance needs another reason.
-- @events  The maximum number of new events for that run. 0 cancels an earlier allowance
-- @reason  Your reason, such as an incident number; kept in the audit trail
SELECT produce_allow(:topic, :source, :events, :reason) AS allowed_events
