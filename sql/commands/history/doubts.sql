-- Finds problems that keep `inbox-history` from skipping the external calls of past events, such as events of unknown age.
SELECT count(*) FILTER (WHERE is_undated) AS undated,
       min(CAST(id AS text)) FILTER (WHERE is_undated) AS example,
       to_char(max(emitted_at) FILTER (WHERE is_undated) AT TIME ZONE 'UTC' + interval '1 microsecond',
               'YYYY-MM-DD"T"HH24:MI:SS.US"Z"') AS dated_from,
       count(*) FILTER (WHERE is_waived AND message_id IS NULL AND key IS NULL) AS without_key,
       (SELECT min(source)
        FROM produce_watermark AS w
        WHERE topic_name = :topic
          AND source IS DISTINCT FROM CAST(:query_source AS text)
          -- Subtract the lookback, which is how far before the watermark the source's runs have started to read.
          AND watermark - (SELECT coalesce(max(r.watermark - r.since), '0')
                           FROM produce_run AS r
                           WHERE (r.topic_name, r.source, r.backfill) = (w.topic_name, w.source, w.backfill))
              < least(until, CAST(:calls_from AS timestamptz))) AS unread_source,
       EXISTS (SELECT FROM pubsub_outbox WHERE topic_name = :topic)
         OR EXISTS (SELECT FROM pubsub_outbox_done WHERE topic_name = :topic) AS has_events
FROM history
