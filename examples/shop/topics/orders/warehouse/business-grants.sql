-- Grants the handler's permissions in production. Run this file with `twinbox grant`, or with psql -v consumer=USER.
GRANT SELECT, INSERT, UPDATE ON shop_order TO :"consumer";
GRANT SELECT, INSERT ON order_line TO :"consumer";
GRANT SELECT, UPDATE ON stock TO :"consumer";
