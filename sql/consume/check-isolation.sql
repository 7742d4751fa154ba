-- Returns a warning if handlers run in READ COMMITTED although the database has another default, or run in REPEATABLE READ. REPEATABLE READ
-- hides messages that were stored or discarded concurrently and, unlike SERIALIZABLE, does not detect the conflict.
SELECT CASE setting
         WHEN 'read committed'
           THEN format('The database''s default isolation level is %s, but handlers run in READ COMMITTED unless their own statements read a table. If a function or a trigger checks rows before it writes, lock them with SELECT ... FOR UPDATE, or', upper(reset_val))
         ELSE 'Handlers run in REPEATABLE READ, which Twinbox does not support. Use READ COMMITTED, or'
       END || ' set spring.datasource.hikari.transaction-isolation=TRANSACTION_SERIALIZABLE in the consumer''s topic.properties.'
FROM pg_settings
WHERE name = 'default_transaction_isolation'
  AND (setting = 'read committed' AND reset_val <> setting OR setting = 'repeatable read')
