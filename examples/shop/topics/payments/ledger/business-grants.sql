-- Grants the handler's permissions in production. Run this file with `twinbox grant`, or with psql -v consumer=USER.
GRANT SELECT, INSERT ON ledger TO :"consumer";
