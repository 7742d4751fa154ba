-- Takes the lease of a scheduled job that is due. BigQuery queries cost money, so each scheduled time gets only three attempts:
-- immediately, when the first lease has expired, and an hour later.
UPDATE twinbox_tick
SET attempts = CASE WHEN next_tick <= now() THEN 1 ELSE attempts + 1 END,
    next_tick = CAST(:next AS timestamptz),
    leased_until = now() + interval '1 minute'
WHERE (job, name, source, schedule) = (:job, :name, :source, :schedule)
  AND due_at <= now()
  -- A restored database lacks events until its hold ends, so reconcile stays due until then.
  AND NOT (job = 'reconcile' AND twinbox_is_held(''))
  AND (leased_until IS NULL
       OR leased_until < now() AND (attempts = 1 OR next_tick <= now())
       OR leased_until < now() - interval '1 hour' AND attempts = 2)
