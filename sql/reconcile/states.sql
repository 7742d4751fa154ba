-- The states of follow.sql, in the order in which events go through them, with what happens next or what is wrong.
SELECT *
FROM (VALUES
  (1, 'applied', 'final', NULL),
  (2, 'published', 'final', 'The inbox was not checked, because TWINBOX_CONSUMER is not set.'),
  (3, 'discarded', 'final', NULL),
  (3, 'discarded after a call', 'final', 'Their call took effect, or may have. inbox-discarded lists them.'),
  (3, 'before the start', 'final', 'These rows are from before twinbox.produce.from. Do not backfill them if an old system has handled them, or they were sent under an earlier name.'),
  (3, 'before the consumer began', 'final', 'Published before the first event that this consumer has got. inbox-history gives a consumer the past.'),
  (4, 'unread', 'pending', 'The next run of produce reads them.'),
  (5, 'queued', 'pending', 'Waiting to be published.'),
  (6, 'paused', 'pending', 'Published, and waiting in Pub/Sub until the consumer is resumed. Pub/Sub drops them after 7 days.'),
  (6, 'waiting', 'pending', 'Published, and probably waiting in Pub/Sub: the consumer is down, has just come back, or is still applying old events.'),
  (6, 'in flight', 'pending', 'Published, waiting for the consumer. Those that do not arrive within 15 minutes count as lost.'),
  (7, 'failing', 'pending', 'Their handler or call failed. They will be tried again.'),
  (8, 'held back', 'pending', 'Waiting for an earlier event of their ordering key, which is being tried again.'),
  (9, 'missing', 'fault', 'In BigQuery, but not in the outbox.'),
  (10, 'duplicated', 'fault', 'BigQuery has several rows with the same event_key. Only one was sent. Give the others their own keys.'),
  (10, 'changed', 'fault', 'Their event_key came again with another payload, which was not sent. Send corrections under new keys, then accept these.'),
  (11, 'rejected', 'fault', 'Pub/Sub would reject them. Correct them in BigQuery; produce_reject has the reasons.'),
  (12, 'dead', 'fault', 'Pub/Sub has rejected them too many times.'),
  (13, 'lost', 'fault', 'Published more than 15 minutes ago, but not applied. Look at the subscription''s backlog first. After a restore, follow docs/restore.md instead.'),
  (14, 'lost and deleted', 'fault', 'Published, but not applied, and their payloads have been deleted. Only a backup of the outbox has them.'),
  (15, 'dead letter', 'fault', 'Their handler has failed too many times.'),
  (16, 'unknown outcome', 'fault', 'Their call may have taken effect. Look at the service, then run failures, which says how to settle them.'),
  (17, 'not in the outbox', 'fault', 'The consumer has them, but the outbox does not, as after a restore. Emitted again without their old event_key, they would take effect twice.'),
  (18, 'held back by a dead event', 'fault', 'They wait in the outbox until these earlier events of their ordering keys are replayed or discarded:'),
  (19, 'held back by a dead letter', 'fault', 'They wait until these earlier events of their ordering keys are replayed or discarded:')
) AS s (n, state, kind, next_step)
