-- Makes dead letters of the given messages from Pub/Sub if a restore has left them in doubt, and returns how many it made.
SELECT copies + CASE WHEN repeat_call IS NULL THEN 0 ELSE call_doubt(:consumer, :keys, repeat_call, false) END
FROM inbox_doubt_copies(:consumer, :keys, true) AS copies, make_interval(secs => CAST(:repeatSeconds AS bigint)) AS repeat_call
