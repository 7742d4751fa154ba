-- Makes dead letters of the consumer's stored messages that could be applied twice under different ids, or whose call may have been made.
-- Returns one row per batch, with the batch's size and the total number of messages.
SELECT size, total, copies + CASE WHEN repeat_call IS NULL THEN 0 ELSE call_doubt(:consumer, keys, repeat_call, true) END AS dead
FROM (SELECT array_agg(idempotency_key) AS keys, count(*) AS size, sum(count(*)) OVER () AS total
      FROM transactional_inbox_dead_letter
      WHERE consumer = :consumer AND idempotency_key IS NOT NULL AND discarded_at IS NULL
      GROUP BY id / 10000) AS batch,
     inbox_doubt_copies(:consumer, keys, false) AS copies,
     CAST(:repeat_call AS interval) AS repeat_call
