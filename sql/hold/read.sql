-- Returns why a database restore is blocking a consumer, and the time before which events may already have been handled. `dispatch` passes an empty
-- consumer name.
SELECT (SELECT why || '. ' || advice FROM twinbox_hold WHERE :consumer <> ALL (released)) AS why,
       CASE WHEN :consumer <> '' THEN inbox_doubt_until(:consumer) END AS doubt_until
