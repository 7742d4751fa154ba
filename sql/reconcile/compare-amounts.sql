-- Sums the expected and the booked amounts of each group, saves the groups that differ, and returns the overall sums per currency.
WITH summed AS MATERIALIZED (
  SELECT names, total, sum(bigquery) FILTER (WHERE abs(bigquery) < 'Infinity') AS bigquery, sum(postgres) FILTER (WHERE abs(postgres) < 'Infinity') AS postgres,
         CASE WHEN max(abs(coalesce(bigquery, postgres))) >= 'Infinity' THEN 'NaN'
              WHEN coalesce(sum(bigquery), 0) = coalesce(sum(postgres), 0) THEN 'equal'
              WHEN max(watermark) >= :settled THEN 'unsettled'
              WHEN max(watermark) < least(CAST(:from AS timestamptz), CAST(:origin AS timestamptz)) AND sum(postgres) IS NULL
                   AND NOT :has_start_date THEN 'before the start'
              ELSE 'different' END AS state,
         max(watermark) AS watermark
  FROM twinbox_amount
  GROUP BY names, total
),
different AS (
  INSERT INTO twinbox_difference
  SELECT :pair, names, total, bigquery, postgres
  FROM summed
  WHERE state IN ('different', 'NaN')
  RETURNING names, hashtextextended(concat_ws(' ', names, total, trim_scale(coalesce(postgres, 0) - coalesce(bigquery, 0))), 0) AS hash
)
SELECT ARRAY[currency] AS names, total,
       coalesce(sum(bigquery) FILTER (WHERE counts), 0) AS bigquery, coalesce(sum(postgres) FILTER (WHERE counts), 0) AS postgres,
       count(*) FILTER (WHERE counts) AS groups,
       bool_or(counts AND (bigquery <> 0 OR postgres <> 0)) AS has_amounts,
       (SELECT count(DISTINCT names) FROM different) AS differing, EXISTS (SELECT FROM summed WHERE state = 'NaN') AS has_nan,
       (SELECT count(DISTINCT names) FROM summed WHERE state = 'unsettled') AS unsettled, (SELECT sum(hash) FROM different) AS hash,
       (SELECT count(DISTINCT names) FROM summed WHERE state = 'unsettled' AND watermark < :applied_until) AS unexplained
FROM (SELECT *, names[(:currency)] AS currency, state IN ('equal', 'different', 'NaN') AS counts FROM summed) AS summed
GROUP BY currency, total
ORDER BY currency, total
