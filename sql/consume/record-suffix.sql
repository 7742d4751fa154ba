-- Records the suffix of the consumer's idempotency key, by which call-settle recognises its calls in an export.
UPDATE transactional_inbox_consumer
SET key_suffix = ?, key_suffix_route = route_version
WHERE consumer = ? AND route_version = ?
