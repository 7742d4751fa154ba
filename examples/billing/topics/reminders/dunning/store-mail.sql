-- Stores the id of the reminder's e-mail.
INSERT INTO reminder_mail (invoice_id, mail_id)
VALUES (:#invoice_id, CAST(:#${variable.response} AS jsonb) ->> 'id')
