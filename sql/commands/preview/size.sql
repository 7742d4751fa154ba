-- Counts the new events, and adds up the absolute values of their last field, which is twinbox.produce.amount-field if that is set.
SELECT count(*) AS events, coalesce(sum(abs(amount)), 0) AS amount, count(*) - count(amount) AS unreadable
FROM judged
CROSS JOIN LATERAL (SELECT fields[cardinality(fields)]) AS field (value)
CROSS JOIN LATERAL (SELECT CASE WHEN NOT :has_amounts THEN 0 WHEN value ~ :number THEN CAST(value AS numeric) END) AS number (amount)
WHERE state = 'new'
