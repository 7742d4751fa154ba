-- Takes the lease of a job that is due. Runs cost money, so a tick has three attempts: at once, when the lease has expired, and an hour later.
UPDATE twinbox_tick
SET attempts = CASE WHEN next_tick <= now() THEN 1 ELSE attempts + 1 END,
    next_tick = CAST(:next AS timestamptz),
    leased_until = now() + interval '1 minute'
WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule)
  AND due_at <= now()
  AND (leased_until IS NULL
       OR leased_until < now() AND (attempts = 1 OR next_tick <= now())
       OR leased_until < now() - interval '1 hour' AND attempts = 2)
