-- Invoices each customer's month when it has closed, and then each day's changes to it.
-- The table must keep each row's loaded_at, which decides the invoice that the row is on (docs/query-recipes.md#keep-the-load-time).
WITH history AS (
  SELECT *, GREATEST(loaded_at, MIN(loaded_at) OVER later) AS replaced_at
  FROM billing.usage
  WINDOW later AS (PARTITION BY usage_id ORDER BY version, loaded_at ROWS BETWEEN 1 FOLLOWING AND UNBOUNDED FOLLOWING)
),
-- A correction adds its own cost, and takes back that of the version before it.
change AS (
  SELECT customer_id, used_on, cost, 1 AS items, loaded_at AS changed_at FROM history
  UNION ALL
  SELECT customer_id, used_on, -cost, -1, replaced_at FROM history WHERE replaced_at IS NOT NULL
),
-- The rows decide which invoice they are on, so it does not matter when the query runs. The totals have the same start date.
-- A row without used_on has no month, and so no invoice number. It is rejected with an alarm.
due AS (
  SELECT customer_id, FORMAT_DATE('%Y-%m', used_on) AS month, TIMESTAMP(LAST_DAY(used_on) + 1) AS closed_at,
         TIMESTAMP(GREATEST(IFNULL(LAST_DAY(used_on), DATE(changed_at)), DATE(changed_at)) + 1) AS issued_at,
         SUM(cost) AS cost, SUM(items) AS items
  FROM change
  WHERE (used_on >= '2026-01-01' OR used_on IS NULL)
  GROUP BY customer_id, month, closed_at, issued_at
),
-- Only the month's running total is rounded, so its invoices always add up to it.
rounded AS (
  SELECT *, ROUND(SUM(cost) OVER so_far, 2) - ROUND(SUM(cost) OVER so_far - cost, 2) AS amount
  FROM due
  WINDOW so_far AS (PARTITION BY customer_id, month ORDER BY issued_at)
),
-- The number of a month's first invoice does not depend on loaded_at. A reload moves all rows to that invoice, so they are not billed again.
invoice AS (
  SELECT *, CONCAT(customer_id, '/', month, '/',
                   FORMAT_TIMESTAMP('%Y%m%d', IF(issued_at = MIN(issued_at) OVER same_month, closed_at, issued_at))) AS invoice_id
  FROM rounded
  WHERE (amount != 0 OR items != 0)
  WINDOW same_month AS (PARTITION BY customer_id, month)
)
SELECT
  invoice_id AS event_key,
  TO_JSON_STRING(STRUCT(invoice_id, customer_id, month, issued_at, items, FORMAT('%.2f', amount) AS amount,
                        IF(amount >= 0, 'Invoice', 'Credit note') AS kind)) AS payload,
  issued_at AS watermark
FROM invoice
WHERE issued_at >= @since
  AND issued_at < @until
  -- Rows that were loaded just before midnight get an hour to become visible.
  AND issued_at <= TIMESTAMP_SUB(CURRENT_TIMESTAMP(), INTERVAL 1 HOUR)
