-- What the handler may do with the consumer's tables in production. Their owner runs it with psql -v consumer=USER.
GRANT INSERT ON ledger_orders TO :"consumer";
