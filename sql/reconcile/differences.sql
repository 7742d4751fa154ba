-- Lists the differences that compare-amounts.sql has kept.
SELECT names, total, bigquery, postgres
FROM twinbox_difference
WHERE pair = :pair
ORDER BY names, total
LIMIT :limit
