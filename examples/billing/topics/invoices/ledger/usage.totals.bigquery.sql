-- Counts the rows of usage that should have been invoiced. Keep prices out of it, so that it cannot share a wrong join with the query.
WITH cutoff AS (
  SELECT TIMESTAMP_TRUNC(TIMESTAMP_SUB(moment, INTERVAL 1 MICROSECOND), DAY) AS midnight, sign
  FROM UNNEST([STRUCT(@until AS moment, 1 AS sign), (@since, -1)])
),
latest AS (
  SELECT *
  FROM billing.usage CROSS JOIN cutoff
  WHERE loaded_at < midnight
  QUALIFY ROW_NUMBER() OVER (PARTITION BY usage_id, sign ORDER BY loaded_at DESC) = 1
)
SELECT customer_id, FORMAT_DATE('%Y-%m', used_on) AS month, SUM(sign) AS total_items
FROM latest
WHERE used_on < DATE_TRUNC(DATE(midnight), MONTH)
GROUP BY customer_id, month
HAVING SUM(sign) != 0
