-- Turns the given messages into dead letters if a database restore has made it unclear whether they were already processed. Returns their
-- number.
SELECT copies + CASE WHEN repeat_call IS NULL THEN 0 ELSE call_doubt(:consumer, :keys, repeat_call, false) END
FROM inbox_doubt_copies(:consumer, :keys, true) AS copies, make_interval(secs => CAST(:repeatSeconds AS bigint)) AS repeat_call
