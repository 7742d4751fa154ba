-- Records the suffix that the consumer adds to its idempotency keys. call-settle uses it to find the consumer's calls in an export.
UPDATE transactional_inbox_consumer
SET key_suffix = ?, key_suffix_route = route_version
WHERE consumer = ? AND route_version = ?
