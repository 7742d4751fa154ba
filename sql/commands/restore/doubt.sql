-- After a restore, turns stored messages that may be duplicates into dead letters, so that an operator can check them first. Returns one row of
-- counts for each batch of messages.
SELECT size, total, copies + CASE WHEN repeat_call IS NULL THEN 0 ELSE call_doubt(:consumer, keys, repeat_call, true) END AS dead
FROM (SELECT array_agg(idempotency_key) AS keys, count(*) AS size, sum(count(*)) OVER () AS total
      FROM transactional_inbox_dead_letter
      WHERE consumer = :consumer AND idempotency_key IS NOT NULL AND discarded_at IS NULL
      GROUP BY id / 10000) AS batch,
     inbox_doubt_copies(:consumer, keys, false) AS copies,
     CAST(:repeat_call AS interval) AS repeat_call
