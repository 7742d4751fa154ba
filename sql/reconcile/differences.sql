-- Lists the groups whose expected and booked amounts differ, as saved by compare-amounts.sql.
SELECT names, total, bigquery, postgres
FROM twinbox_difference
WHERE pair = :pair
ORDER BY names, total
LIMIT :limit
