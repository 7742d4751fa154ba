-- Lets a process start with another name than the recorded one. Events that it knew under the old name can then take effect again.
-- @setting  The setting, as the process's error names it
-- @used_by  The consumer, subscription, topic or query that uses it
-- @value    The new value
-- @reason   Why no event will take effect twice; kept in the audit trail
SELECT twinbox_accept_name(:setting, :used_by, :value, :reason) AS accepted, NULL AS asked
