-- Returns why the database is on hold, and when its last restore ended. For `dispatch`, the consumer name is empty.
SELECT (SELECT why || '. ' || advice FROM twinbox_hold WHERE :consumer <> ALL (released)) AS why,
       CASE WHEN :consumer <> '' THEN inbox_doubt_until(:consumer) END AS doubt_until
