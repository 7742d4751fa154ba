-- Returns the functions that a write to a table can set off, in their order, with 0 where the write may wait for a row. The arguments are
-- the table, the events as bits of pg_trigger.tgtype, and the updated columns, where 0 stands for any.
WITH RECURSIVE write (target, events, columns) AS (
  SELECT CAST(? AS oid), CAST(? AS int), CAST(? AS int2[])
),
family (member) AS (
  SELECT target FROM write
  UNION
  SELECT inhrelid FROM pg_inherits JOIN family ON inhparent = member
),
expression (classid, objid) AS (
  SELECT pg_constraint.tableoid, oid FROM pg_constraint, write WHERE conrelid = target AND contype = 'c' AND events <> 8
  UNION ALL
  -- A tree already has the defaults that its INSERT uses.
  SELECT pg_attrdef.tableoid, oid FROM pg_attrdef, write WHERE adrelid = target AND events & 4 <> 0 AND 0 = ANY (columns)
)
-- Of the triggers, only BEFORE (2) INSERT (4) runs before that wait.
SELECT tgfoid, CASE WHEN tgtype & 2 <> 0 AND tgtype & events = 4 THEN 1 ELSE 3 END AS phase, tgtype & 2 = 0 AS is_after, tgname
FROM write, family
JOIN pg_trigger ON tgrelid = member
WHERE tgtype & events <> 0
  AND tgenabled <> 'D'
  AND (events <> 16 OR tgattr = '' OR columns && (CAST(tgattr AS int2[]) || CAST(0 AS int2)))
UNION
SELECT refobjid, CASE WHEN events = 4 THEN 1 ELSE 3 END, false, ''
FROM write, expression
JOIN pg_depend USING (classid, objid)
WHERE refclassid = CAST('pg_proc' AS regclass)
UNION
SELECT 0, 2, false, ''
ORDER BY phase, is_after, tgname
