-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION twinbox_pause_name(part text, name text, topic text, consumer text)
RETURNS text
LANGUAGE plpgsql
STABLE
SET search_path FROM CURRENT
AS $$
DECLARE
  own   CONSTANT text := nullif(CASE part WHEN 'consume' THEN consumer ELSE topic END, '');
  known CONSTANT text[] := ARRAY(SELECT c.consumer FROM twinbox_consumers(topic, consumer, NULL) AS c
                                 UNION SELECT p.name FROM twinbox_pause AS p WHERE p.part = 'consume'
                                 ORDER BY 1);
BEGIN
  IF part NOT IN ('consume', 'dispatch', 'produce') THEN
    RAISE EXCEPTION 'The part must be consume, dispatch or produce' USING ERRCODE = 'invalid_parameter_value';
  ELSIF part <> 'consume' AND (own IS NULL OR name <> own) THEN
    RAISE EXCEPTION '% belongs to a topic. Select one with --topic, and leave out --name', part USING ERRCODE = 'invalid_parameter_value';
  ELSIF part = 'consume' AND NOT coalesce(name, own, '') = ANY (known) THEN
    RAISE EXCEPTION '%. Run this in the consumer''s folder, or add --consumer with one of these: %',
      coalesce(name || ' is not known as a consumer of this topic', 'No consumer is selected'), coalesce(nullif(array_to_string(known, ', '), ''), 'none')
      USING ERRCODE = 'invalid_parameter_value';
  END IF;
  RETURN coalesce(name, own);
END
$$;
