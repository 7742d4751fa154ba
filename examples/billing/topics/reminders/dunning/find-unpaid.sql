-- Returns whom to remind, or nothing if the invoice has been paid.
SELECT name, email
FROM invoice
LEFT JOIN customer USING (customer_id)
WHERE invoice_id = :#invoice_id
  AND paid_at IS NULL
