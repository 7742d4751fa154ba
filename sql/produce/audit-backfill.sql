-- Records the start of a backfill in the audit trail.
SELECT twinbox_audit_add(
  'backfill',
  format('Started for the time from %s until %s',
         CAST(:#${properties:twinbox.produce.from} AS text), CAST(:#${properties:twinbox.produce.until} AS text)),
  ARRAY[format('%s from %s', CAST(:#${properties:topic.name} AS text), CAST(:#${properties:twinbox.source} AS text))])
