-- Returns why the database is on hold for a consumer, and until when events are in doubt. dispatch passes an empty consumer name.
SELECT (SELECT why || '. ' || advice FROM twinbox_hold WHERE :consumer <> ALL (released)) AS why,
       CASE WHEN :consumer <> '' THEN inbox_doubt_until(:consumer) END AS doubt_until
