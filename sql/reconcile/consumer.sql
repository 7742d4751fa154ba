-- Returns the state of a consumer, which `reconcile` needs to explain why events have not reached it.
SELECT p.paused_at, CASE WHEN seen_at < now() - interval '1 minute' THEN seen_at END AS stopped_at,
       p.paused_at IS NULL AND NOT twinbox_is_held(:consumer) AND seen_at >= now() - interval '1 minute'
         AND greatest(returned_at, (SELECT max(at) FROM twinbox_audit WHERE action = 'resume' AND name = :consumer OR action = 'end_hold'), 'epoch') < now() - interval '15 minutes'
         AS is_reading,
       -- A consumer that seems to have first started during a restore may be older, because the restore may have erased its real start time. Use
       -- the time of the backup instead.
       least(began_at, (SELECT min(backup) FROM twinbox_restore WHERE began_at BETWEEN backup AND doubt_until)) AS began_at,
       twinbox_is_held(:consumer) AS is_held,
       -- Leave out erased events, because erasing puts the message key into the inbox even if the consumer never received the event.
       ARRAY((SELECT idempotency_key
              FROM unnest(reconcile_first_keys(:consumer)) AS idempotency_key
              WHERE NOT EXISTS (SELECT FROM inbox_message
                                WHERE consumer = :consumer AND key = idempotency_key AND state = 'discarded' AND attempts = 0))
             UNION ALL
             (SELECT key FROM inbox_message WHERE consumer = :consumer AND state <> 'discarded' ORDER BY id LIMIT 1000)) AS first_keys
FROM (SELECT max(paused_at) FROM twinbox_pause WHERE part = 'consume' AND name = :consumer) AS p (paused_at)
LEFT JOIN transactional_inbox_consumer ON consumer = :consumer
