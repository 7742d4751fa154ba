-- Returns the rows that a test's transaction has written, and how many it has deleted. Deletions are counted from when deleted-rows.sql ran.
WITH changed AS (
  SELECT CASE relname WHEN 'pubsub_outbox_done' THEN 'pubsub_outbox_cancelled' ELSE CAST(CAST(t.relid AS regclass) AS text) END AS name,
         n_tup_del - coalesce(b.deleted, 0) AS deleted
  FROM pg_stat_xact_user_tables AS t
  LEFT JOIN deleted_before AS b USING (relid)
  WHERE n_tup_ins + n_tup_upd + n_tup_del > 0
    AND relname NOT IN ('pubsub_outbox_queue', 'produce_changed', 'deleted_before')
)
SELECT name, CAST(pg_temp.written_rows(name) AS text) AS content
FROM changed
UNION ALL
SELECT 'deleted from ' || name, CAST(json_build_object('rows', deleted) AS text)
FROM changed
WHERE deleted > 0
