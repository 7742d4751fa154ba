-- Accepts what reconcile has found, which ends its alarm until reconcile finds something else. It corrects no amounts, and does not keep a missing
-- event from being applied later. reconcile still prints the findings whenever its time range includes them.
-- @name    The name of the totals, which is NAME in the file name NAME.totals.postgres.sql. For events, write events:CONSUMER or events:TOPIC/SOURCE
-- @reason  Why this may stay as it is; kept in the audit trail
SELECT CASE WHEN folder IS NULL THEN reconcile_accept(:consumer, :name, :reason) ELSE reconcile_accept(folder, '', :reason) END AS accepted, NULL AS asked,
       CASE WHEN folder IS NOT NULL THEN coalesce(
         (SELECT 'This ends the alarm, and repairs nothing of the following. ' || r.reason
          FROM reconcile_result AS r WHERE consumer = folder AND name = '' AND findings IS NOT NULL AND accepted_at IS NULL ORDER BY checked_at DESC LIMIT 1),
         'reconcile has found nothing to accept under this name. The command overview prints the right one.') END AS note
FROM substring(CAST(:name AS text) FROM '^events:(.+)') AS folder
