-- What the handler may do with these tables in production. `twinbox grant` runs it, or psql -v consumer=USER.
GRANT SELECT ON customer, invoice TO :"consumer";
GRANT INSERT ON reminder_mail TO :"consumer";
