-- Returns what each customer owed for each closed month just before @until, less what they owed just before @since.
WITH cutoff AS (
  SELECT TIMESTAMP_TRUNC(TIMESTAMP_SUB(moment, INTERVAL 1 MICROSECOND), DAY) AS midnight, sign
  FROM UNNEST([STRUCT(@until AS moment, 1 AS sign), (@since, -1)])
),
latest AS (
  SELECT *
  FROM billing.usage CROSS JOIN cutoff
  WHERE loaded_at < midnight
  QUALIFY ROW_NUMBER() OVER (PARTITION BY usage_id, sign ORDER BY loaded_at DESC) = 1
),
owed AS (
  SELECT customer_id, FORMAT_DATE('%Y-%m', used_on) AS month, sign * ROUND(SUM(cost), 2) AS amount
  FROM latest
  WHERE used_on < DATE_TRUNC(DATE(midnight), MONTH)
  GROUP BY customer_id, month, sign
)
SELECT customer_id, month, 'EUR' AS currency, SUM(amount) AS total_receivable, SUM(amount) AS total_revenue
FROM owed
GROUP BY customer_id, month
HAVING SUM(amount) != 0
