-- Returns the state of a consumer, which the command `inbox-history` checks before it imports past events.
SELECT inbox_has_applied(:consumer, 'infinity')
         OR EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = :consumer AND discarded_at IS NULL) AS has_begun,
       EXISTS (SELECT FROM twinbox_retention WHERE consumer = :consumer) AS has_maintain,
       -- running_since is the time since which the consumer has received events through its own subscription.
       CASE WHEN inbox_has_applied(:consumer, 'infinity')
         THEN CAST(coalesce((SELECT began_at FROM transactional_inbox_consumer WHERE consumer = :consumer),
                            (SELECT min(created_at) FROM transactional_inbox WHERE consumer = :consumer)) AS text)
       END AS running_since,
       EXISTS (TABLE twinbox_hold) OR inbox_doubt_until(:consumer) IS NOT NULL AS is_restored
