-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION twinbox_resume(its_part text, its_name text, its_pause text, why text)
RETURNS bigint
LANGUAGE plpgsql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
DECLARE
  all_pauses CONSTANT jsonb := (SELECT twinbox_pauses_of(p) FROM twinbox_pause AS p WHERE (part, name) = (its_part, its_name) FOR UPDATE);
  others     CONSTANT jsonb := (SELECT jsonb_agg(one) FROM jsonb_array_elements(all_pauses) AS one
                                WHERE btrim(its_pause) NOT IN (one ->> 'reason', split_part(one ->> 'reason', ': ', 1)));
  listed     CONSTANT text := (SELECT string_agg(format('%L by %s', one ->> 'reason', one ->> 'who'), ', ') FROM jsonb_array_elements(coalesce(others, all_pauses)) AS one);
BEGIN
  IF its_pause IS NULL AND jsonb_array_length(all_pauses) > 1 THEN
    RAISE EXCEPTION '% has several pauses, so nothing was done: %. Name yours by its reason, with --pause.', its_name, listed USING ERRCODE = 'invalid_parameter_value';
  ELSIF others = all_pauses AND NOT EXISTS (SELECT FROM twinbox_audit WHERE action = 'pause' AND btrim(its_pause) IN (reason, split_part(reason, ': ', 1))) THEN
    RAISE EXCEPTION 'No pause has had this name. % stays paused: %.', its_name, listed USING ERRCODE = 'invalid_parameter_value';
  ELSIF others IS NULL THEN
    DELETE FROM twinbox_pause WHERE (part, name) = (its_part, its_name) AND all_pauses IS NOT NULL;
  ELSE
    PERFORM twinbox_set_pauses(its_part, its_name, others) WHERE others <> all_pauses;
    RAISE WARNING '% stays paused: %.', its_name, listed;
  END IF;
  RETURN twinbox_audit_add('resume', why, CASE WHEN all_pauses IS DISTINCT FROM others THEN ARRAY[its_part || ' ' || its_name] END);
END
$$;

COMMENT ON FUNCTION twinbox_resume(text,text,text,text) IS
  'Ends the pause whose reason is its_pause, or begins with that and a colon. If its_pause is NULL, it ends a single pause, and refuses several. Returns 0 if there was none.';
