-- Lists what is paused in this database. For each pause, it shows how many processes have confirmed it, and which are still running.
SELECT part, name, paused_at, who, reason, confirmed, still_running, not_responding,
       (SELECT jsonb_build_object('pauses', twinbox_pauses_of(p)) FROM twinbox_pause AS p WHERE (p.part, p.name) = (s.part, s.name)) AS report
FROM twinbox_pause_status AS s
ORDER BY part, name
