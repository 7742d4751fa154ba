-- Reads the salt with which all of the consumer's processes hash the settings of its call.
SELECT CAST(settings_salt AS text) FROM transactional_inbox_consumer WHERE consumer = ?
