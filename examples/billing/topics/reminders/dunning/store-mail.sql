-- The response is NULL if the call has made no request.
INSERT INTO reminder_mail (invoice_id, mail_id)
SELECT :#invoice_id, response ->> 'id'
FROM CAST(:#${variable.response} AS jsonb) AS response
WHERE response IS NOT NULL
