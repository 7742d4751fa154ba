-- Lists the event states that follow.sql assigns, in display order, each with a text that says what happens next or what is wrong.
SELECT *
FROM (VALUES
  (1, 'applied', 'final', NULL),
  (2, 'published', 'final', 'The inbox was not checked, because no consumer is selected.'),
  (3, 'discarded', 'final', NULL),
  (3, 'discarded after a call', 'final', 'The calls of these messages were made, or may have been. inbox-discarded lists the messages.'),
  (3, 'before the start', 'final', 'These rows are from before twinbox.produce.from. Do not backfill them if an old system has handled them, or if they were emitted under an earlier name.'),
  (3, 'before the consumer began', 'final', 'These events were published before the first event that this consumer received. inbox-history gives a new consumer past events.'),
  (3, 'not expected', 'final', 'The consumer has not received these events. It has twinbox.subscription.receives-all=false, so only its totals can show whether any are lost.'),
  (4, 'unread', 'pending', 'The next run of produce will read these rows.'),
  (4, 'scheduled', 'pending', 'dispatch has yet to move these events into the outbox.'),
  (5, 'queued', 'pending', 'These events are in the outbox, waiting to be published.'),
  (6, 'paused', 'pending', format('These events wait in Pub/Sub until the consumer is resumed. Pub/Sub drops them after %s.', make_interval(days => :retention_days))),
  (6, 'waiting', 'pending', 'These events are probably waiting in Pub/Sub: the consumer is down, has just come back, or is still applying old events.'),
  (6, 'in flight', 'pending', 'These events count as lost 15 minutes after they were published, unless the consumer is paused, down or behind.'),
  (7, 'failing', 'pending', 'The handler or the call has failed. These messages will be tried again.'),
  (8, 'held back', 'pending', 'These messages wait for an earlier message with the same ordering key, which is being tried again.'),
  (9, 'unread and due', 'fault', CASE WHEN :is_on_demand THEN 'These rows have waited for longer than twinbox.produce.max-wait. Check them with preview, and emit them only if they may be billed.'
                                      ELSE 'These rows are still not emitted: they came too late for the query''s last run, or it has never run. A run also emits all newer rows, so check them with preview first.' END),
  (9, 'missing', 'fault', 'These rows are in BigQuery, but not in the outbox.'),
  (10, 'duplicated', 'fault', 'BigQuery has several rows with the same event_key. Only one was emitted. Give each row its own key.'),
  (10, 'changed', 'fault', 'These event keys were used again with another payload, due time or attributes, which was not emitted. An event with a new event_key is booked and charged in addition to the first. To correct an amount, emit only the difference, such as a refund. Then accept the changed rows.'),
  (11, 'rejected', 'fault', 'These rows cannot become events. Correct them in BigQuery; produce-rejects shows the reasons.'),
  (12, 'dead', 'fault', 'Pub/Sub has rejected these events too often.'),
  (13, 'lost', 'fault', 'These events were published more than 15 minutes ago, but not applied. Look at the subscription''s backlog first. After a restore, follow docs/restore.md instead.'),
  (14, 'lost and deleted', 'fault', 'These events were published, but not applied, and their payloads have been deleted. Only a backup of the outbox has them.'),
  (15, 'dead letter', 'fault', 'These messages have failed too often.'),
  (16, 'unknown outcome', 'fault', 'The calls of these messages may have been made. Look at the service, then run failures, which says how to settle them.'),
  (16, 'undecided', 'fault', 'A restore has left these messages in doubt, because a replay could apply them twice or out of order. Run failures, which says what to check.'),
  (17, 'not in the outbox', 'fault', 'The consumer has these events, but the outbox does not, as after a restore. If they are emitted again without their old event_key, they will be applied twice.'),
  (18, 'held back by a dead event', 'fault', 'These events stay in the outbox until the following dead events are replayed or discarded:'),
  (19, 'held back by a dead letter', 'fault', 'These messages wait until the following dead letters are replayed or discarded:')
) AS s (n, state, kind, next_step)
