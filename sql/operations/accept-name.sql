-- Lets a process start with a name that differs from the name recorded in the database. Events that were applied under the old name can then
-- be applied again.
-- @setting  The setting that has changed, such as twinbox.source. The process's error names it
-- @used_by  The consumer, subscription, topic or query that uses the setting
-- @value    The new value
-- @reason   Why no event will be applied twice; kept in the audit trail
SELECT twinbox_accept_name(:setting, :used_by, :value, :reason) AS accepted, NULL AS asked
