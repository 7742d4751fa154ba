-- Writes this process's heartbeat. A paused process also writes the pause's id, to confirm that it has stopped working.
INSERT INTO twinbox_process (id, part, name, process, confirmed, beat)
VALUES (?, ?, ?, ?, CAST(? AS uuid), CAST(? AS bigint))
ON CONFLICT ON CONSTRAINT twinbox_process_pkey
DO UPDATE SET seen_at = now(), confirmed = excluded.confirmed, beat = excluded.beat
