-- Erases the groups that old results of reconcile name, such as customers and their sums. The results and their overall totals stay.
UPDATE reconcile_result
SET examples = '[]'
WHERE checked_at < now() - interval '35 days'
  AND examples <> '[]'
