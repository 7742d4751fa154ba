-- Says what an operator must know about each thing that a dry run would change. twinbox_versions covers all of it, or it cannot change.
SELECT CASE :action
  WHEN 'resume' THEN (SELECT format('Paused by %s: %s', who, reason) FROM twinbox_pause WHERE part || ' ' || name = given)
  WHEN 'accept_refused' THEN (
    SELECT concat_ws(' ', 'Signed requests that could not become events: ' || nullif(unusable, 0) || '.',
                     'All requests have been refused since ' || date_trunc('second', refusing_since) || '.')
    FROM twinbox_receive_status
    WHERE 'webhooks of ' || topic_name = given)
  WHEN 'reconcile_accept' THEN (
    SELECT CASE WHEN differing = 0 THEN reason
                ELSE format('Groups that differ: %s. Totals: %s. Differences: %s.', differing, reconcile_describe(totals),
                            coalesce(reconcile_describe_first(examples), 'no longer stored'))
                       || CASE WHEN stuck_since IS NULL THEN '' ELSE ' ' || reason END END
    FROM reconcile_result
    WHERE id = CAST(substring(given FROM ', result ([0-9]+)$') AS bigint))
  ELSE (
    SELECT 'Its call may have been made. ' || CASE WHEN c.at_most_once THEN 'Look for it in the service''s log, by its time and what it sent.'
             ELSE format('Look up the idempotency key %s at the service, plus any suffix that call.camel.yaml adds.',
                         c.idempotency_key || CASE WHEN c.key_number > 1 THEN '/' || c.key_number ELSE '' END) END
    FROM inbox_message AS m
    JOIN transactional_inbox_call AS c ON (c.consumer, c.idempotency_key) = (m.consumer, m.key)
    WHERE m.id = CAST(substring(given FROM '^stored:([0-9]{1,18})$') AS bigint) AND call_state = 'unknown')
END
FROM unnest(CAST(:ids AS text[])) WITH ORDINALITY AS list (given, n)
ORDER BY n
