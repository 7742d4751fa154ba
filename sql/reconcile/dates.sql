-- Returns the first and the last value of a grouping column among the compared groups, if they are days or months.
SELECT min(names[(:column)]), max(names[(:column)])
FROM twinbox_amount AS a
WHERE NOT EXISTS (SELECT FROM twinbox_unequal WHERE names = a.names AND state IN ('earlier', 'later'))
  -- Look at one value first, so that other columns cost nothing.
  AND (SELECT names[(:column)] FROM twinbox_amount WHERE names[(:column)] IS NOT NULL LIMIT 1) ~ '^\d{4}-\d\d(-\d\d)?$'
HAVING bool_and(names[(:column)] LIKE ANY ('{____-__,____-__-__}'))
