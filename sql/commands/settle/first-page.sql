-- Returns whether the external service's CSV export may lack its newest calls, which `call-settle` would then make a second time.
WITH after_hold AS (
  SELECT key
  FROM made
  WHERE kind = 'complete'
    AND (SELECT created_at FROM transactional_inbox WHERE consumer = :consumer AND idempotency_key = key) > inbox_doubt_until(:consumer)
  -- A repaired message does not prove that the export covers the time after the restore, because its call may have been made earlier.
  EXCEPT
  SELECT unnest(keys) FROM twinbox_audit WHERE at >= (SELECT max(backup) FROM twinbox_restore)
)
SELECT NOT EXISTS (TABLE after_hold) AND EXISTS (SELECT FROM plan WHERE outcome IN ('make', 'make-all'))
