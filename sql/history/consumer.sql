-- Returns whether the consumer has applied or stored anything, and whether its maintain has run in this database.
SELECT inbox_has_applied(:consumer, 'infinity')
         OR EXISTS (SELECT FROM transactional_inbox_dead_letter WHERE consumer = :consumer AND discarded_at IS NULL) AS has_begun,
       EXISTS (SELECT FROM twinbox_retention WHERE consumer = :consumer) AS has_maintain
