-- Records a hash of a consumer's call settings, and the time at which they changed. Recording the first hash does not count as a change.
UPDATE transactional_inbox_consumer
SET settings_version = :hash,
    settings_changed_at = CASE WHEN settings_version IS NOT NULL THEN now() END
WHERE consumer = :consumer
  AND settings_version IS DISTINCT FROM :hash
