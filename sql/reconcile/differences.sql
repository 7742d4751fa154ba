-- Lists the groups whose expected and booked amounts differ, as saved by compare-amounts.sql.
SELECT names, total, bigquery, postgres
FROM twinbox_difference
WHERE pair = :pair AND is_left_out = :is_left_out
ORDER BY names, total
LIMIT :limit
