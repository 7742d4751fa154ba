-- Records the hash of the settings that the consumer's call reads. The first hash, as after an upgrade, does not count as a change.
UPDATE transactional_inbox_consumer
SET settings_version = :hash,
    settings_changed_at = CASE WHEN settings_version IS NOT NULL THEN now() END
WHERE consumer = :consumer
  AND settings_version IS DISTINCT FROM :hash
