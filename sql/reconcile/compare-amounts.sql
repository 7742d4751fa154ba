-- Sums the expected and the booked amounts of each group, and saves the groups that are not equal. Returns the overall sums per currency.
WITH summed AS MATERIALIZED (
  SELECT names, total, sum(bigquery) FILTER (WHERE abs(bigquery) < 'Infinity') AS bigquery, sum(postgres) FILTER (WHERE abs(postgres) < 'Infinity') AS postgres,
         max(abs(coalesce(bigquery, postgres))) >= 'Infinity' AS is_nan, coalesce(sum(bigquery), 0) <> coalesce(sum(postgres), 0) AS differs,
         max(watermark) AS watermark, min(first_watermark) AS first_watermark
  FROM twinbox_amount
  GROUP BY names, total
),
unequal AS (
  INSERT INTO twinbox_unequal
  SELECT names, hash, since, first_watermark,
         CASE WHEN is_nan THEN 'NaN'
              -- A group is outside the period if it has begun later, and the ledger lacks it for a reason. A reload makes old rows look new, so an
              -- earlier run must not have seen it either.
              WHEN :may_be_later AND watermark >= :settled AND is_unbooked AND first_watermark >= :period_until AND watermark >= :applied_until
                   AND (since < :period_until) IS NOT TRUE THEN 'later'
              WHEN watermark >= :settled THEN 'left out'
              WHEN is_missing AND watermark < CAST(:consumer_origin AS timestamptz) AND watermark < :from THEN 'earlier'
              ELSE 'different' END
  FROM (SELECT names, hashtextextended(CAST(names AS text), 0) AS hash, bool_or(is_nan) AS is_nan, count(postgres) = 0 AS is_missing,
               bool_and(coalesce(postgres, 0) = 0) AS is_unbooked, max(watermark) AS watermark, min(first_watermark) AS first_watermark
        FROM summed
        WHERE names IN (SELECT names FROM summed WHERE differs OR is_nan)
        GROUP BY names) AS found
  LEFT JOIN reconcile_unequal ON (consumer, name, group_hash) = (:consumer, :pair, hash)
  RETURNING names, state
),
listed AS (
  INSERT INTO twinbox_difference
  SELECT :pair, state = 'left out', names, total, bigquery, postgres
  FROM summed
  JOIN unequal USING (names)
  WHERE (differs OR is_nan) AND state IN ('different', 'NaN', 'left out')
)
SELECT ARRAY[names[(:currency)]] AS names, total,
       coalesce(sum(bigquery) FILTER (WHERE counts), 0) AS bigquery, coalesce(sum(postgres) FILTER (WHERE counts), 0) AS postgres,
       count(*) FILTER (WHERE counts) AS groups,
       bool_or(counts AND (bigquery <> 0 OR postgres <> 0)) AS has_amounts, bool_or(counts AND (bigquery IS NULL OR postgres IS NULL)) AS lacks_values
FROM summed
LEFT JOIN unequal USING (names)
CROSS JOIN LATERAL (SELECT state IS NULL OR state IN ('different', 'NaN')) AS judged (counts)
GROUP BY 1, 2
ORDER BY 1, 2
