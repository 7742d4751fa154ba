-- After a restore, turns stored messages into dead letters if applying them could repeat an effect. Either the event may arrive again under
-- a new id, or the external service may already have been called. Works in batches, and returns a row of counts for each.
SELECT size, total, copies + CASE WHEN repeat_call IS NULL THEN 0 ELSE call_doubt(:consumer, keys, repeat_call, true) END AS dead
FROM (SELECT array_agg(idempotency_key) AS keys, count(*) AS size, sum(count(*)) OVER () AS total
      FROM transactional_inbox_dead_letter
      WHERE consumer = :consumer AND idempotency_key IS NOT NULL AND discarded_at IS NULL
      GROUP BY id / 10000) AS batch,
     inbox_doubt_copies(:consumer, keys, false) AS copies,
     CAST(:repeat_call AS interval) AS repeat_call
