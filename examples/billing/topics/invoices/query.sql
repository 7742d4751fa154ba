-- Invoices each customer's month when it has closed, and then each day's changes to it.
WITH version AS (
  SELECT *, LEAD(loaded_at) OVER (PARTITION BY usage_id ORDER BY loaded_at) AS replaced_at
  FROM billing.usage
),
-- A correction adds its own cost, and takes back that of the row before it.
change AS (
  SELECT customer_id, used_on, cost, 1 AS items, loaded_at AS changed_at FROM version
  UNION ALL
  SELECT customer_id, used_on, -cost, -1, replaced_at FROM version WHERE replaced_at IS NOT NULL
),
-- The rows decide which invoice they are on, so it does not matter when the query runs.
due AS (
  SELECT customer_id, FORMAT_DATE('%Y-%m', used_on) AS month,
         TIMESTAMP(GREATEST(LAST_DAY(used_on), DATE(changed_at)) + 1) AS issued_at,
         SUM(cost) AS cost, SUM(items) AS items
  FROM change
  GROUP BY customer_id, month, issued_at
),
-- Only the month's running total is rounded, so its invoices always add up to it.
invoice AS (
  SELECT CONCAT(customer_id, '/', month, '/', FORMAT_TIMESTAMP('%Y%m%d', issued_at)) AS invoice_id,
         customer_id, month, issued_at, items,
         ROUND(SUM(cost) OVER so_far, 2) - ROUND(SUM(cost) OVER so_far - cost, 2) AS amount
  FROM due
  WINDOW so_far AS (PARTITION BY customer_id, month ORDER BY issued_at)
)
SELECT
  invoice_id AS event_key,
  TO_JSON_STRING(STRUCT(invoice_id, customer_id, month, issued_at, items, FORMAT('%.2f', amount) AS amount,
                        IF(amount >= 0, 'Invoice', 'Credit note') AS kind)) AS payload,
  issued_at AS watermark
FROM invoice
WHERE (amount != 0 OR items != 0)
  AND issued_at >= @since
  AND issued_at < @until
  -- Rows that were loaded just before midnight get an hour to become visible.
  AND issued_at <= TIMESTAMP_SUB(CURRENT_TIMESTAMP(), INTERVAL 1 HOUR)
