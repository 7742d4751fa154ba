-- Adds up the amounts of the new events for `preview`. The array "fields" holds the values to group by, followed by the amounts.
WITH total AS (
  SELECT fields[1 : (:by)] COLLATE "C" AS names, i, count(*) AS events, sum(amount) AS amount, count(*) - count(amount) AS missing
  FROM judged
  -- The join makes one row per event and amount field. If there are no amount fields, still make one row, with a NULL amount, so that the
  -- event is counted.
  CROSS JOIN generate_series(:by + 1, greatest(:by + 1, cardinality(CAST(:fields AS text[])))) AS i
  CROSS JOIN LATERAL (SELECT CASE WHEN fields[i] ~ :number THEN CAST(fields[i] AS numeric) END) AS number (amount)
  WHERE state = 'new'
  GROUP BY 1, 2
)
SELECT names, min(events) AS events, array_agg(CAST(amount AS text) ORDER BY i) AS amounts, count(*) OVER () AS groups,
       ARRAY(SELECT CAST(sum(missing) AS bigint) FROM total GROUP BY i ORDER BY i) AS missing
FROM total
GROUP BY names
ORDER BY names
LIMIT :limit
