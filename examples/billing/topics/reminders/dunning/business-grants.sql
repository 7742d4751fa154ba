-- Grants the handler's permissions in production. Run this file with `twinbox grant`, or with psql -v consumer=USER.
GRANT SELECT ON customer, invoice TO :"consumer";
GRANT INSERT ON reminder_mail TO :"consumer";
