-- Lets the next run of the query exceed twinbox.produce.max-events or twinbox.produce.max-amount. Check the events with the command preview first.
-- An allowance replaces an earlier one, and needs another reason.
-- @events=  The maximum number of new events for that run. 0 cancels an earlier allowance
-- @reason   Your reason, such as an incident number; kept in the audit trail
-- @amount=  The most that their amounts may add up to, such as 250000.50
SELECT allowed_events, CASE WHEN allowed_events IS NOT DISTINCT FROM CAST(:events AS bigint) THEN CAST(:amount AS numeric) END AS allowed_amount
FROM produce_allow(:topic, :source, :events, :amount, :reason) AS allowed_events
