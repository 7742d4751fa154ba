-- Ends the alarm about the topic's refused webhooks. It emits nothing, so first have the sender send its events again. The next refusal of
-- that kind raises the alarm again.
-- @reason  Why no event is missing; kept in the audit trail
SELECT twinbox_receive_accept(:topic, :reason) AS accepted, NULL AS asked
