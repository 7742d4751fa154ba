-- Lists what reconcile has found when it compared the amounts of the topic's consumers, newest first. With --json, the field report has all
-- figures as data. In the console, each result has a report that you can print.
-- @limit=20  The maximum number of rows to show
SELECT id AS number, checked_at, consumer, name, result, differing, period ->> 'text' AS period, since, until, scheduled, groups,
       reconcile_describe(totals) AS totals, reconcile_describe_first(examples) AS differences, reason, bytes_billed, reconcile_report(id) AS report,
       rows_without_limit
FROM (SELECT *, count(*) OVER () AS rows_without_limit
      FROM reconcile_result
      WHERE (consumer IN (SELECT consumer FROM twinbox_consumers(:topic, :consumer, :key_parts)) OR starts_with(consumer, :topic || '/')
             OR :topic = '' AND :consumer = '')
        -- The console asks for one result by its number.
        AND id = coalesce(CAST(:page_search AS bigint), id)
      ORDER BY checked_at DESC
      LIMIT :limit) AS newest
ORDER BY checked_at DESC
