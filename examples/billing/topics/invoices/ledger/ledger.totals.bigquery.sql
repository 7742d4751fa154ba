-- Returns what each customer owed for each closed month just before @until. It begins at the start date instead of @since, so that a month
-- that is billed twice shows up, however long ago its first invoice was issued.
WITH cutoff AS (
  SELECT TIMESTAMP_TRUNC(TIMESTAMP_SUB(@until, INTERVAL 1 MICROSECOND), DAY) AS midnight
),
latest AS (
  SELECT *
  FROM billing.usage CROSS JOIN cutoff
  WHERE loaded_at < midnight
  QUALIFY ROW_NUMBER() OVER (PARTITION BY usage_id ORDER BY version DESC, loaded_at DESC) = 1
)
SELECT customer_id, FORMAT_DATE('%Y-%m', used_on) AS month, 'EUR' AS currency,
       ROUND(SUM(cost), 2) AS total_receivable, ROUND(SUM(cost), 2) AS total_revenue
FROM latest
WHERE (used_on >= '2026-01-01' AND used_on < DATE_TRUNC(DATE(midnight), MONTH) OR used_on IS NULL)
GROUP BY customer_id, month
