-- What the handler may do with these tables in production. Their owner runs it with psql -v consumer=USER.
GRANT INSERT ON invoice, ledger_entry TO :"consumer";
