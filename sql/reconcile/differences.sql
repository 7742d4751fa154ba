-- Lists the groups whose amounts differ between BigQuery and PostgreSQL, as saved by compare-amounts.sql.
SELECT names, total, bigquery, postgres
FROM twinbox_difference
WHERE pair = :pair
ORDER BY names, total
LIMIT :limit
