-- Counts the local run's emitted, published and applied events, and the work that is still unfinished.
SELECT (SELECT count(*) FROM pubsub_outbox WHERE NOT is_cancelled) AS emitted,
       (SELECT count(*) FROM pubsub_outbox_done WHERE was_scheduled IS NULL) AS published,
       ARRAY(SELECT (SELECT count(*) FROM transactional_inbox WHERE consumer = name)
                    - (SELECT count(*) FROM inbox_message WHERE consumer = name AND state = 'discarded')
             FROM unnest(:consumers) AS name) AS applied,
       (SELECT count(*) FROM pubsub_outbox_queue WHERE topic_name = ANY (:topics) AND due_at < 'infinity')
       + (SELECT count(*) FROM pubsub_outbox_scheduled WHERE topic_name = ANY (:topics) AND due_at <= now())
       + (SELECT count(*) FROM inbox_message WHERE state IN ('due', 'retrying') OR replay)
       + (SELECT :queries - count(DISTINCT (topic_name, source)) FROM produce_run WHERE finished_at IS NOT NULL) AS unfinished
