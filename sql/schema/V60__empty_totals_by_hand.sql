-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

-- ALTER VIEW serves only to lock a view. LOCK would also lock the view's tables.
SELECT twinbox_lock_with_retries('ALTER VIEW reconcile_open RESET (security_barrier)');

CREATE OR REPLACE VIEW reconcile_open AS
SELECT id, consumer, name, checked_at, since, first_lost_at
FROM reconcile_result AS d
WHERE may_be_open AND accepted_at IS NULL AND (result = 'different' OR result = 'failed' AND findings IS NOT NULL)
  AND NOT EXISTS (SELECT FROM reconcile_result
                  WHERE consumer = d.consumer AND name = d.name AND checked_at > d.checked_at
                    AND (result = 'balanced' OR result = d.result AND accepted_at IS NOT NULL
                         -- If the totals are empty despite events, only a nightly run counts, because it raises an alarm of its own.
                         OR CASE name WHEN '' THEN is_excused ELSE result = 'nothing compared' AND (is_excused OR scheduled AND NOT is_excused) END)
                    AND unsettled = 0 AND since <= greatest(d.since, origin)
                    -- Earlier versions do not know all faults of events, so their results do not resolve them.
                    AND CASE name WHEN '' THEN is_excused IS NOT NULL ELSE until >= d.until END
                  OFFSET 0);
