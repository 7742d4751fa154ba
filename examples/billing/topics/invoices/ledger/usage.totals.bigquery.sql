-- Counts the rows of usage that should have been invoiced. Keep prices out of it, so that it cannot share a wrong join with the query.
WITH cutoff AS (
  SELECT TIMESTAMP_TRUNC(TIMESTAMP_SUB(@until, INTERVAL 1 MICROSECOND), DAY) AS midnight
),
latest AS (
  SELECT *
  FROM billing.usage CROSS JOIN cutoff
  WHERE loaded_at < midnight
  QUALIFY ROW_NUMBER() OVER (PARTITION BY usage_id ORDER BY version DESC, loaded_at DESC) = 1
)
SELECT customer_id, FORMAT_DATE('%Y-%m', used_on) AS month, COUNT(*) AS total_items
FROM latest
WHERE (used_on >= '2026-01-01' AND used_on < DATE_TRUNC(DATE(midnight), MONTH) OR used_on IS NULL)
GROUP BY customer_id, month
