-- Schedules a reminder. Whether it is still needed is decided when it is due.
SELECT outbox_schedule(
  topic     => 'reminders',
  payload   => jsonb_build_object('invoice_id', CAST(:#invoice_id AS text)),
  event_key => :#invoice_id || '/reminder-1',
  due_at    => now() + CAST(:#${properties:reminder.delay} AS interval))
WHERE CAST(:#amount AS numeric) > 0
