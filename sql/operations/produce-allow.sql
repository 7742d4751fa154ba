-- Lets the next run of the query queue more new events than twinbox.produce.max-events. Look at them with preview first.
-- @events  How many new events that one run may queue. 0 takes back an earlier number
-- @reason  Why, for example an incident number; kept in the audit trail
SELECT produce_allow(:topic, :source, :events, :reason) AS allowed_events
