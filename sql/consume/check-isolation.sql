-- Returns a warning if handlers run in READ COMMITTED although the database has another default.
SELECT format('The database''s default isolation level is %s, but handlers run in READ COMMITTED unless their own statements read a table. If a function or a trigger checks rows before it writes, lock them with SELECT ... FOR UPDATE, or', upper(reset_val))
       || ' set spring.datasource.hikari.transaction-isolation=TRANSACTION_SERIALIZABLE in the consumer''s topic.properties.'
FROM pg_settings
WHERE name = 'default_transaction_isolation'
  AND setting = 'read committed'
  AND reset_val <> setting
