-- Grants the handler's permissions in production. Run this file with `twinbox grant`, or with psql -v consumer=USER.
GRANT SELECT ON customer TO :"consumer";
GRANT INSERT ON invoice_mail TO :"consumer";
