-- Adds up each group, keeps those that differ, and returns the sums over all groups. Different currencies are not added up.
WITH summed AS MATERIALIZED (
  SELECT names, total, sum(bigquery) AS bigquery, sum(postgres) AS postgres
  FROM twinbox_amount
  GROUP BY names, total
),
different AS (
  INSERT INTO twinbox_difference
  SELECT :pair, *
  FROM summed
  WHERE coalesce(bigquery, 0) <> coalesce(postgres, 0)
  RETURNING names
)
SELECT ARRAY[currency] AS names, total, coalesce(sum(bigquery), 0) AS bigquery, coalesce(sum(postgres), 0) AS postgres,
       count(*) AS groups,
       bool_or(bigquery <> 0 OR postgres <> 0) AS has_amounts,
       (SELECT count(DISTINCT names) FROM different) AS differing
FROM (SELECT *, names[(:currency)] AS currency FROM summed) AS summed
GROUP BY currency, total
ORDER BY currency, total
