-- Returns whether this database was in use before migration 36 added pauses. A new database runs all its migrations within a minute.
SELECT max(installed_on) - min(installed_on) > interval '1 minute' IS NOT FALSE FROM twinbox_schema_history WHERE version IN ('1', '36')
