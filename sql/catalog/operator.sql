-- Returns the sign of an operator.
SELECT oprname
FROM pg_operator
WHERE oid = CAST(? AS oid)
