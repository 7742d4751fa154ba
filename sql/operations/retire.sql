-- Retires a consumer, query or receiver that you have removed, which ends its alarms. It keeps inbox keys, names and watermarks, so nothing is
-- applied twice if it returns, and it is then watched again. It refuses while it still runs, or has unfinished work.
-- @name    The consumer's name, or TOPIC/SOURCE for a query or a receiver of webhooks
-- @reason  Your reason, such as a ticket number; kept in the audit trail
SELECT retired, NULL AS asked,
       CASE WHEN retired = 0 THEN 'It is retired already.'
            WHEN :name IN (SELECT name FROM twinbox_part WHERE part = 'consume')
              THEN 'While this consumer is retired, it may miss events, and no alarm says so. Pub/Sub keeps them only as long as its subscription does.'
            WHEN :name IN (SELECT name FROM twinbox_part WHERE part = 'receive')
              THEN 'While this receiver is retired, its webhooks become no events, and no alarm says so.'
            ELSE 'While this query is retired, its rows become no events, and no alarm says so. Its list of rejected rows is cleared.' END AS note
FROM twinbox_retire(:name, :reason) AS retired
