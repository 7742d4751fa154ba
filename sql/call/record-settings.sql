-- Records a hash of the settings that the consumer's call uses, and when they changed. If no hash was recorded before, for example after an
-- upgrade, the settings do not count as changed.
UPDATE transactional_inbox_consumer
SET settings_version = :hash,
    settings_changed_at = CASE WHEN settings_version IS NOT NULL THEN now() END
WHERE consumer = :consumer
  AND settings_version IS DISTINCT FROM :hash
