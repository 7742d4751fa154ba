-- Books 10, or 100 while the handler is faulty. While it is broken, it divides by zero.
INSERT INTO booking
SELECT CAST(:#order AS int), name || '/' || CAST(:#origin AS text), CAST(:#at AS timestamptz),
       CASE WHEN name IN (TABLE simulation.faulty_handler) THEN 100 ELSE 10 END / CAST('broken ' || name NOT IN (TABLE simulation.faulty_handler) AS int)
FROM CAST(:#${properties:twinbox.consumer} AS text) AS name
