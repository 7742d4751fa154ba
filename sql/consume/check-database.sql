-- Returns a problem and its remedy for each misconfiguration that could make this database lose messages or apply them twice.
SELECT name || ' is off: a crash of the server could lose the effects of acknowledged messages' AS problem,
       'Turn this setting on for this database and this user.' AS remedy
FROM pg_settings
WHERE name IN ('fsync', 'synchronous_commit')
  AND setting = 'off'
UNION ALL
SELECT 'Handlers would run in REPEATABLE READ: they could miss a message that is stored or discarded at the same time',
       'Remove spring.datasource.hikari.transaction-isolation, or set it to TRANSACTION_SERIALIZABLE.'
WHERE current_setting('default_transaction_isolation') = 'repeatable read'
UNION ALL
SELECT 'transactional_inbox has no primary key: duplicates would be applied again',
       'Restore the key that V2__inbox.sql defines.'
WHERE NOT EXISTS (
  SELECT
  FROM pg_constraint
  WHERE conrelid = CAST('transactional_inbox' AS regclass)
    AND contype = 'p')
