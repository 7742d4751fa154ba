-- Creates functions that normalise a test's expected values and the stored values for comparison, without rounding or truncating.

-- Returns whether a value can be cast to a type without losing information. Times without an offset count as UTC.
CREATE FUNCTION pg_temp.holds(type regtype, value text)
RETURNS boolean
LANGUAGE plpgsql
SET TimeZone = 'UTC'
AS $$
BEGIN
  -- Reject dates in which PostgreSQL would have to guess the month, and times that it would round to microseconds.
  IF type = ANY (CAST('{date, time, timetz, timestamp, timestamptz, interval}' AS regtype[]))
     AND value ~ '^\d\d?[./-]\d\d?[./-]|\.\d{6}0*[1-9]' THEN
    RETURN false;
  END IF;
  CASE CAST(type AS text)
    WHEN 'date' THEN RETURN CAST(value AS date) = CAST(value AS timestamptz);
    WHEN 'timestamp without time zone' THEN RETURN CAST(value AS timestamp) = CAST(value AS timestamptz);
    WHEN 'time without time zone' THEN RETURN CAST(value AS time) = CAST(value AS timetz) AND value !~ '^\d{4}-';
    ELSE RETURN true;
  END CASE;
END
$$;

-- Normalises a single value for its type. A value that does not fit the type is returned unchanged, so it matches no stored value.
CREATE FUNCTION pg_temp.comparable_value(written json, type pg_type)
RETURNS json
LANGUAGE plpgsql
AS $$
DECLARE
  value text := written #>> '{}';
  result json;
BEGIN
  IF type.typname = 'money' AND value !~ '^-?[0-9.]+$' THEN
    RETURN to_json(CAST(CAST(value AS money) AS numeric));
  ELSIF type.typcategory = 'N' THEN
    RETURN to_json(CAST(value AS numeric));
  ELSIF type.typcategory = 'S' THEN
    -- A string that contains a JSON document is compared as JSON.
    RETURN CASE WHEN value ~ '^[{[]' THEN CAST(value AS json) WHEN type.typname = 'bpchar' THEN to_json(rtrim(value)) ELSE to_json(value) END;
  ELSIF type.typname NOT IN ('json', 'jsonb') AND pg_temp.holds(type.oid, value) THEN
    EXECUTE format('SELECT to_json(CAST($1 AS %s))', format_type(type.oid, -1)) INTO result USING value;
    RETURN result;
  END IF;
  RETURN written;
EXCEPTION WHEN data_exception OR internal_error THEN
  RETURN written;
END
$$;

-- Normalises the values in a row's JSON, so that a test can compare expected and actual rows. The row may omit columns.
CREATE FUNCTION pg_temp.comparable(written json, its_type regtype)
RETURNS json
LANGUAGE plpgsql
STRICT
AS $$
DECLARE
  type pg_type := (SELECT t FROM pg_type AS t WHERE t.oid = its_type);
  unknown text;
BEGIN
  IF json_typeof(written) = 'null' THEN
    RETURN written;
  ELSIF type.typtype = 'd' THEN
    RETURN pg_temp.comparable(written, type.typbasetype);
  ELSIF type.typcategory = 'A' AND json_typeof(written) = 'string' THEN
    RETURN pg_temp.comparable(to_json(CAST(written #>> '{}' AS text[])), its_type);
  ELSIF type.typcategory = 'A' AND json_typeof(written) = 'array' THEN
    RETURN (SELECT coalesce(json_agg(pg_temp.comparable(item, CASE json_typeof(item) WHEN 'array' THEN type.oid ELSE type.typelem END) ORDER BY n), '[]')
            FROM json_array_elements(written) WITH ORDINALITY AS items (item, n));
  ELSIF type.typtype = 'c' AND json_typeof(written) = 'object' THEN
    unknown := (SELECT min(key) FROM json_object_keys(written) AS key
                WHERE NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = type.typrelid AND attname = key));
    IF unknown IS NOT NULL THEN
      RAISE undefined_column USING MESSAGE = format('column "%s" does not exist', unknown);
    END IF;
    RETURN (SELECT coalesce(json_object_agg(key, pg_temp.comparable(value, atttypid) ORDER BY n), '{}')
            FROM json_each(written) WITH ORDINALITY AS fields (key, value, n)
            JOIN pg_attribute ON attrelid = type.typrelid AND attname = key);
  END IF;
  RETURN pg_temp.comparable_value(written, type);
END
$$;

CREATE FUNCTION pg_temp.comparable_row(name text, content json)
RETURNS json
LANGUAGE sql
AS $$
  SELECT pg_temp.comparable(
           -- Convert an expected delay such as "1 month" to days from now, so that it can be compared with the actual delay. Expected rows are those
           -- without the system column xmin.
           CASE WHEN relname = 'scheduled_events' AND relnamespace = pg_my_temp_schema() AND content -> 'xmin' IS NULL AND content ->> 'delay' IS NOT NULL
                THEN CAST(CAST(content AS jsonb) || jsonb_build_object('delay', now() + CAST(content ->> 'delay' AS interval) - now()) AS json)
                ELSE content END,
           reltype)
  FROM pg_class
  WHERE oid = pg_temp.readable(name)
$$;
