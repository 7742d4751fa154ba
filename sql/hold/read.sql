-- Returns why a consumer is held, and until when its events are in doubt. For dispatch, the consumer is empty.
SELECT (SELECT why || '. ' || advice FROM twinbox_hold WHERE :consumer <> ALL (released)) AS why,
       CASE WHEN :consumer <> '' THEN inbox_doubt_until(:consumer) END AS doubt_until
