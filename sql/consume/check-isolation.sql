-- Returns a warning if the database has chosen another isolation level than handlers get.
SELECT format('The database''s default isolation level is %s, but handlers run in %s. If a handler checks rows before it writes, lock them with SELECT ... FOR UPDATE.',
              upper(reset_val), upper(setting))
FROM pg_settings
WHERE name = 'default_transaction_isolation'
  AND reset_val <> setting
  AND setting = 'read committed'
