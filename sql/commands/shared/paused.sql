-- Returns a note for each pause that delays the repair in this transaction.
SELECT format('Note that %s of %s is paused. The repair takes effect when you resume it.', part, p.name)
FROM twinbox_pause AS p
WHERE EXISTS (SELECT FROM twinbox_audit AS a
              WHERE at = now()
                AND CASE part WHEN 'dispatch' THEN action IN ('outbox_replay', 'outbox_republish') AND a.name = p.name
                              WHEN 'consume' THEN action ~ '^call_|^inbox_replay$' AND p.name = ANY (consumers) END)
