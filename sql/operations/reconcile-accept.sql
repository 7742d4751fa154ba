-- Accepts all that reconcile has found under a name, which ends its alarm until reconcile finds something else. It corrects no amounts, and does not keep a missing
-- event from being applied later. reconcile still prints the findings whenever its time range includes them.
-- @name    The name of the totals, which is NAME in the file name NAME.totals.postgres.sql. For events, write events:CONSUMER or events:TOPIC/SOURCE
-- @reason  Why this may stay as it is; kept in the audit trail
SELECT accepted, NULL AS asked,
       (SELECT 'This ends the alarm, and repairs nothing of the following. ' || r.reason
        FROM reconcile_result AS r
        WHERE accepted > 0 AND consumer = folder AND name = '' AND findings IS NOT NULL AND accepted_at IS NULL ORDER BY checked_at DESC LIMIT 1) AS note
FROM substring(CAST(:name AS text) FROM '^events:(.+)') AS folder,
     reconcile_accept(coalesce(folder, :consumer), CASE WHEN folder IS NULL THEN :name ELSE '' END, :reason) AS accepted
