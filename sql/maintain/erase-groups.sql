-- Erases the example differences, such as customers and their sums, from old reconcile results. The overall totals are kept.
UPDATE reconcile_result
SET examples = '[]', left_out = '[]'
WHERE checked_at < now() - interval '35 days'
  AND (examples <> '[]' OR left_out <> '[]')
