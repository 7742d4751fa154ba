-- Counts the query's rows by what `produce` would do with them. Duplicate rows of an event are counted separately, as "repeated".
SELECT name AS state, coalesce(rows, 0) AS rows, meaning, example
FROM (VALUES (1, 'new', 'would be emitted'),
             (2, 'known', 'already emitted or discarded, so not emitted again'),
             (3, 'changed', 'not emitted, because their event_key already exists with another payload or other attributes'),
             (4, 'rejected', 'not emitted, because they are invalid'),
             (5, 'repeated', 'further rows of the events above, which have no effect')) AS known (n, name, meaning)
LEFT JOIN (SELECT coalesce(state, 'repeated'), count(*), min(concat_ws(': ', left(event_key, 100), refusal) COLLATE "C")
           FROM judged
           GROUP BY 1) AS counted (name, rows, example) USING (name)
ORDER BY n
