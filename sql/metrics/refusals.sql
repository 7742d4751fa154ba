-- Counts the requests that each topic's receiver of webhooks has refused.
-- @requests  Webhooks that have been refused for this reason so far
SELECT topic_name AS topic, reason, CAST(requests AS bigint) AS requests
FROM twinbox_receive_status, jsonb_each_text(refused) AS counted (reason, requests)
