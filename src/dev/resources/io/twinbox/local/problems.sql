-- Describes the problems of the local run that the user has to fix, such as dead letters, rejected rows and failing queries.
SELECT format('Events for the topic %L, which no folder of this run has: %s', topic_name, count(*))
FROM pubsub_outbox_queue
WHERE topic_name <> ALL (:topics)
GROUP BY topic_name
UNION ALL
SELECT format(E'Dead letters of %s: %s%s. The last error:\n  %s',
              consumer,
              count(*) FILTER (WHERE state = 'dead'),
              ', and later events that wait for them: ' || nullif(count(*) FILTER (WHERE state = 'held back'), 0),
              (array_agg(last_error ORDER BY last_failed_at DESC) FILTER (WHERE state = 'dead'))[1])
FROM inbox_message
GROUP BY consumer
HAVING bool_or(state = 'dead')
UNION ALL
SELECT format('Rows that the query of %s returns, but that cannot become events: %s. One reason: %s', topic_name, count(*), min(reason))
FROM produce_reject
GROUP BY topic_name
UNION ALL
SELECT format(E'Changed rows of %s: %s\n  %s', topic_name, count, advice)
FROM produce_changed_summary()
UNION ALL
SELECT format('The query of %s fails: %s', topic_name, error)
FROM (SELECT DISTINCT ON (topic_name, source) topic_name, error
      FROM produce_run
      WHERE finished_at IS NOT NULL
      ORDER BY topic_name, source, started_at DESC) AS last_run
WHERE error IS NOT NULL
