-- What the handler may do with these tables in production. Their owner runs it with psql -v consumer=USER.
GRANT SELECT ON customer TO :"consumer";
GRANT INSERT ON invoice_mail TO :"consumer";
