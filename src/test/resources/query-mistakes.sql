-- Queries for QueryCheckTest. A line with a mistake ends with a part of it. NEW stands for the usual time range.

SELECT id AS event_key, p AS payload, ts AS watermark FROM d.t WHERE NEW
limit 1000; -- LIMIT

(SELECT id AS event_key FROM d.t WHERE NEW ORDER BY ts LIMIT 1) -- LIMIT

WITH few AS (SELECT * FROM `my-project.d.t` LIMIT 1000 OFFSET 5) -- LIMIT
SELECT id AS event_key FROM d.u JOIN few USING (id) WHERE NEW

SELECT id AS event_key FROM d.t WHERE NEW UNION ALL
(SELECT id FROM (SELECT * FROM d.u WHERE NEW LIMIT 1)) -- LIMIT

SELECT id AS event_key FROM d.t WHERE id IN (SELECT id FROM d.u WHERE NEW LIMIT 50) -- LIMIT

SELECT id AS event_key FROM d.t WHERE id IN UNNEST(ARRAY(SELECT id FROM d.u WHERE NEW LIMIT 50)) -- LIMIT

WITH f AS (SELECT * FROM d.t WHERE NEW) SELECT id AS event_key FROM (SELECT * FROM f) WHERE id IN UNNEST(ARRAY(SELECT id FROM f LIMIT 2)) -- LIMIT

SELECT id AS event_key FROM `t.t` WHERE id IN UNNEST(ARRAY(SELECT id FROM `t.u` WHERE NEW LIMIT 2)) -- LIMIT

SELECT r.id AS event_key FROM UNNEST(ARRAY(SELECT AS STRUCT * FROM d.t WHERE NEW LIMIT 50)) AS r -- LIMIT

SELECT CONCAT(id, x) AS event_key FROM d.t, UNNEST(ARRAY(SELECT x FROM UNNEST(xs) x ORDER BY x LIMIT 3)) AS x WHERE NEW

SELECT CONCAT(id, x) AS event_key FROM d.t AS o, UNNEST(ARRAY(SELECT x FROM o.xs x ORDER BY x LIMIT 3)) AS x WHERE NEW

SELECT id AS event_key FROM d.t TABLESAMPLE SYSTEM (10 PERCENT) WHERE NEW -- TABLESAMPLE

FROM d.t |> WHERE NEW |> SELECT id AS event_key
|> LIMIT 10 -- LIMIT

WITH rate AS (SELECT * FROM d.rates ORDER BY day DESC LIMIT 1), unused AS (SELECT * FROM d.t LIMIT 5)
SELECT id AS event_key, 'LIMIT 5' AS a, t.limit, `limit`, /* LIMIT 5 */
  TO_JSON_STRING(STRUCT((SELECT price FROM d.p ORDER BY day LIMIT 1), ARRAY(SELECT x FROM UNNEST(xs) x LIMIT 3))) AS payload
FROM d.t, rate WHERE NEW AND EXISTS (SELECT 1 FROM d.u LIMIT 1) AND day IN (SELECT day FROM d.days ORDER BY day LIMIT 1)

SELECT GENERATE_UUID() AS event_key FROM d.t WHERE NEW -- GENERATE_UUID()

SELECT CONCAT(id, CAST(rand() AS STRING)) event_key FROM d.t WHERE NEW -- RAND()

SELECT id || CURRENT_DATE AS `event_key` FROM d.t WHERE NEW -- CURRENT_DATE()

SELECT FORMAT('%s/%t', id, @since) AS event_key FROM d.t WHERE NEW -- depends on @since

SELECT CAST(ROW_NUMBER() OVER () AS STRING) AS event_key FROM d.t -- ROW_NUMBER()

WITH a AS (SELECT *, CURRENT_TIMESTAMP() AS seen FROM d.t WHERE NEW), -- CURRENT_TIMESTAMP()
b AS (SELECT a.* FROM a)
SELECT TO_HEX(MD5(TO_JSON_STRING(x))) AS event_key FROM b AS x

SELECT id AS event_key, p AS payload FROM d.t WHERE NEW UNION ALL
SELECT GENERATE_UUID(), p FROM d.u WHERE NEW -- GENERATE_UUID()

WITH a AS (SELECT id, k FROM d.u)
SELECT CONCAT(t.id, rand, k, 'RAND()', (SELECT MAX(v) FROM d.v WHERE day < CURRENT_DATE())) AS event_key, @since AS watermark
FROM d.t JOIN a USING (k) WHERE @since < @until

SELECT CONCAT(customer, day) AS event_key, MAX(ts) AS watermark,
  CAST(SUM(amount) AS STRING) AS payload -- SUM() sees only the rows after @since (line 3)
FROM d.t WHERE NEW GROUP BY customer, day

WITH recent AS (SELECT * FROM d.t WHERE (ts BETWEEN @since AND @until)),
daily AS (SELECT customer, DATE(ts) AS day, COUNT(*) AS n FROM recent GROUP BY 1, 2) -- COUNT()
SELECT customer AS event_key, TO_JSON_STRING(daily) AS payload FROM daily

SELECT CAST(SUM(u.n * p.price) AS STRING) AS payload FROM d.p JOIN d.u ON u.k = p.k AND u.ts >= @since GROUP BY ALL -- SUM()

SELECT CAST(MAX(seats) AS STRING) AS payload FROM d.t WHERE NEW GROUP BY customer -- MAX()

SELECT SUM(amount) OVER (PARTITION BY customer ORDER BY ts) AS payload FROM d.t WHERE NEW -- SUM()

SELECT (SELECT SUM(amount) FROM d.t WHERE NEW AND t.c = c.id) AS payload FROM d.c -- SUM()

SELECT SUM(amount) AS payload FROM d.t WHERE day >= DATE(@since) GROUP BY DATE_TRUNC(day, MONTH) -- SUM()

SELECT SUM(amount) AS payload FROM d.t WHERE day >= DATE(@since) GROUP BY FORMAT_DATE('%Y-%m',day) -- SUM()

SELECT SUM(amount) AS payload FROM d.t WHERE day >= DATE(@since) GROUP BY LAST_DAY(day) -- SUM()

SELECT SUM(amount) AS payload FROM d.t WHERE day >= DATE(@since) GROUP BY FORMAT_DATE('%Y-%m-%d',day)

SELECT SUM(amount) AS payload FROM d.t WHERE day >= DATE_TRUNC(DATE(@since), MONTH) GROUP BY FORMAT_DATE('%Y-%m',day)

SELECT SUM(amount) AS payload FROM d.t WHERE NEW AND day >= DATE(@since) GROUP BY day -- SUM()

SELECT SUM(amount) AS payload FROM d.t WHERE day >= DATE(@since) AND _PARTITIONTIME >= @since GROUP BY day -- SUM()

WITH u AS (SELECT DISTINCT c, day, amount FROM d.t WHERE NEW)
SELECT SUM(amount) AS payload FROM u JOIN d.customers USING (c) GROUP BY day -- SUM()

WITH changed AS (SELECT DISTINCT c, day FROM d.t WHERE NEW), ids AS (SELECT c, day FROM changed)
SELECT SUM(amount) AS payload FROM d.t JOIN ids USING (c, day) GROUP BY c, day

WITH u AS (SELECT DISTINCT * FROM d.t WHERE NEW)
SELECT SUM(amount * price) AS payload FROM u JOIN d.prices USING (plan) GROUP BY day -- SUM()

WITH u AS (SELECT id, ANY_VALUE(day) AS day, ANY_VALUE(amount) AS amount FROM d.t WHERE NEW GROUP BY id)
SELECT SUM(amount) AS payload FROM u GROUP BY day -- SUM()

WITH u AS (SELECT c, day, SUM(amount) AS amount FROM d.t WHERE day >= DATE(@since) GROUP BY c, day)
SELECT SUM(amount) AS payload FROM u GROUP BY day

WITH range_of AS (SELECT @since AS first)
SELECT SUM(amount) AS payload FROM d.t, range_of WHERE ts >= first GROUP BY customer -- SUM()

SELECT CONCAT(id, ROW_NUMBER() OVER (PARTITION BY id ORDER BY ts)) AS event_key FROM d.t WHERE NEW -- ROW_NUMBER()

SELECT CONCAT(c, COUNT(*)) AS event_key, SUM(amount) AS payload, MAX(ts) AS watermark
FROM d.t WHERE ts < @until GROUP BY c HAVING MAX(ts) >= @since

SELECT SUM(amount) AS payload FROM d.t WHERE c IN (SELECT c FROM d.t WHERE NEW) GROUP BY c

WITH changed AS (SELECT DISTINCT c FROM d.t WHERE NEW), touched AS (SELECT c, MAX(ts) AS last FROM d.t WHERE NEW GROUP BY c)
SELECT CONCAT(c, last) AS event_key, SUM(amount) AS payload FROM d.t JOIN changed USING (c) JOIN touched USING (c) GROUP BY c, last

WITH daily AS (SELECT c, SUM(amount) AS total, MAX(ts) AS ts FROM d.t GROUP BY c)
SELECT TO_JSON_STRING(daily) AS payload FROM daily WHERE NEW

SELECT TO_JSON_STRING(STRUCT(SUM(l.amount) AS total, COUNT(*) AS n)) AS payload
FROM d.orders o JOIN d.lines l ON l.id = o.id WHERE o.ts >= @since AND o.ts < @until GROUP BY o.id

SELECT SUM(amount) AS payload FROM d.orders JOIN d.lines USING (id) WHERE NEW GROUP BY id, ts

SELECT TIMESTAMP_TRUNC(ts, DAY) AS day, SUM(amount) AS payload FROM d.t
WHERE ts >= TIMESTAMP_TRUNC(@since, DAY) AND ts < @until GROUP BY day

SELECT CONCAT(id, MAX(version)) AS event_key, ARRAY_AGG(p ORDER BY ts DESC LIMIT 1)[OFFSET(0)] AS payload FROM d.t WHERE NEW GROUP BY id

SELECT id AS event_key, (SELECT SUM(x) FROM UNNEST(lines) AS x) AS payload FROM d.t WHERE NEW
QUALIFY ROW_NUMBER() OVER (PARTITION BY id ORDER BY ts DESC) = 1

SELECT month_end AS watermark FROM d.t WHERE month_end >= @since
AND month_end < @until -- year 9000

SELECT ts AS watermark FROM d.t WHERE NEW
AND renews_on <= DATE(@until) -- year 9000

WITH m AS (SELECT TIMESTAMP_ADD(TIMESTAMP_TRUNC(ts, DAY), INTERVAL 1 DAY) AS closes FROM d.t)
SELECT closes AS watermark FROM m WHERE closes >= @since
AND closes < @until -- year 9000

SELECT ts AS watermark FROM d.t WHERE ts >= @since
AND ts < TIMESTAMP_SUB(@until, INTERVAL 1 HOUR) -- year 9000

SELECT ts AS watermark FROM d.t WHERE ts >= @since
AND DATE(ts) < DATE_TRUNC(DATE(@until), MONTH) -- year 9000

SELECT @until AS watermark FROM d.t -- year 9000

SELECT DATE_DIFF(DATE(@until), due, DAY) AS payload FROM d.t -- year 9000

SELECT day AS event_key FROM UNNEST(GENERATE_DATE_ARRAY(DATE(@since), DATE(@until))) AS day -- year 9000

SELECT month_end AS watermark FROM d.t WHERE month_end >= @since AND month_end < @until AND month_end < CURRENT_TIMESTAMP()

SELECT ts AS watermark FROM d.t JOIN d.p ON p.created_at < @until AND t.ts < IFNULL(p.valid_to, @until)
WHERE NEW AND day BETWEEN DATE_SUB(DATE(@since), INTERVAL 1 DAY) AND DATE_ADD(DATE(@until), INTERVAL 1 DAY)

SELECT usage_end_time AS watermark FROM d.t WHERE usage_end_time BETWEEN @since AND @until

SELECT ts AS watermark FROM d.t WHERE NEW AND DATE_TRUNC(day, MONTH) >= DATE_TRUNC(DATE(@since), MONTH) AND day <= DATE_TRUNC(DATE(@until), MONTH)

SELECT id AS event_key FROM APPENDS(TABLE d.t, @since, @until) -- year 9000

SELECT id AS event_key, ts AS watermark FROM d.t WHERE NEW UNION ALL SELECT 'heartbeat', @since

SELECT CONCAT(id, day) AS event_key, TIMESTAMP(day) AS watermark
FROM d.t, UNNEST(GENERATE_DATE_ARRAY(DATE(@since), CURRENT_DATE())) AS day WHERE TIMESTAMP(day) < @until

FROM d.t |> WHERE NEW
|> EXTEND GENERATE_UUID() AS event_key -- GENERATE_UUID()

FROM d.t |> WHERE NEW
|> EXTEND CONCAT(id, CURRENT_DATE()) AS k -- CURRENT_DATE()
|> SELECT k AS event_key, p AS payload

FROM d.t |> WHERE NEW
|> AGGREGATE SUM(x) AS payload GROUP BY id AS event_key -- SUM()

FROM d.t |> AGGREGATE SUM(x) AS payload, MAX(ts) AS ts GROUP BY id |> WHERE NEW |> EXTEND CONCAT(id, ts) AS event_key

SELECT id AS event_key, IF(n = 1, 50, 0) AS payload FROM (SELECT *,
ROW_NUMBER() OVER (PARTITION BY customer ORDER BY ts) AS n FROM d.t WHERE NEW) -- ROW_NUMBER()

SELECT id AS event_key, p AS payload FROM d.t WHERE NEW
QUALIFY ROW_NUMBER() OVER (PARTITION BY customer ORDER BY ts) = 1 -- ROW_NUMBER()

SELECT id AS event_key, FIRST_VALUE(id) OVER w = id AS payload -- FIRST_VALUE()
FROM d.t WHERE NEW WINDOW w AS (PARTITION BY customer ORDER BY ts)

SELECT id AS event_key, LEAD(id) OVER (PARTITION BY customer ORDER BY ts) IS NULL AS payload -- LEAD()
FROM d.t WHERE NEW

SELECT id AS event_key, COUNT(*) OVER (PARTITION BY customer) AS payload -- COUNT()
FROM d.t WHERE IF(is_late, TRUE, NEW)

SELECT id AS event_key, SUM(IF(NEW, x, 0)) AS payload FROM d.t GROUP BY id -- SUM()

SELECT CONCAT(id, MAX(v)) AS event_key, SUM(x) AS payload FROM d.t GROUP BY id HAVING LOGICAL_OR(NEW)

SELECT CONCAT(id, '/', v) AS event_key, p AS payload FROM d.t WHERE NEW
QUALIFY ROW_NUMBER() OVER (PARTITION BY id, v ORDER BY loaded) = 1

SELECT id AS event_key, IF(n = 1, 50, 0) AS payload FROM (SELECT *,
ROW_NUMBER() OVER (PARTITION BY customer ORDER BY ts) AS n FROM d.t) WHERE NEW

SELECT id AS event_key, ANY_VALUE(p) AS payload, MIN(ts) AS watermark FROM d.t WHERE NEW GROUP BY id
