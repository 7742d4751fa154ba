-- Says that this process is alive, and for which pause it has finished its work.
INSERT INTO twinbox_process (id, part, name, process, confirmed, beat)
VALUES (?, ?, ?, ?, CAST(? AS uuid), CAST(? AS bigint))
ON CONFLICT ON CONSTRAINT twinbox_process_pkey
DO UPDATE SET seen_at = now(), confirmed = excluded.confirmed, beat = excluded.beat
