-- Drops two views that nothing reads. The previous release grants on them only if they exist.

DROP VIEW pubsub_outbox_backlog, produce_watermark_status;
