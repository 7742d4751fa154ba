-- Names that are part of an event's identity. With another one, known events would look new.

CREATE TABLE twinbox_name (
  setting text COLLATE "C" NOT NULL,
  used_by text COLLATE "C" NOT NULL,
  value   text COLLATE "C" NOT NULL,
  CONSTRAINT twinbox_name_pkey PRIMARY KEY (setting, used_by, value)
);

COMMENT ON TABLE twinbox_name IS
  'The values that a setting may have for a consumer, a subscription or a topic: the first that was used, and those that an operator has accepted.';

INSERT INTO twinbox_name
SELECT 'twinbox.source', topic_name, source FROM produce_watermark
UNION
SELECT 'twinbox.consumer', subscription, consumer FROM transactional_inbox_consumer
UNION
SELECT 'topic.name', consumer, topic_name FROM twinbox_retention WHERE '' NOT IN (consumer, topic_name);

CREATE FUNCTION twinbox_use_names(settings text[], users text[], names text[])
RETURNS TABLE (setting text, used_by text, value text, known text)
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  WITH given AS (
    SELECT * FROM unnest(settings, users, names) AS given (setting, used_by, value) WHERE value <> ''
  ),
  changed AS (
    SELECT given.setting, given.used_by, given.value, string_agg(known.value, ' or ' ORDER BY known.value)
    FROM given
    JOIN twinbox_name AS known USING (setting, used_by)
    GROUP BY 1, 2, 3
    HAVING bool_and(known.value <> given.value)
  ),
  recorded AS (
    INSERT INTO twinbox_name SELECT * FROM given WHERE NOT EXISTS (TABLE changed) ON CONFLICT DO NOTHING
  )
  TABLE changed
$$;

COMMENT ON FUNCTION twinbox_use_names(text[], text[], text[]) IS
  'Returns the names of a process that differ from the recorded ones. If none does, records those that are new.';

CREATE FUNCTION twinbox_accept_name(its_setting text, its_user text, its_value text, reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  WITH accepted AS (
    INSERT INTO twinbox_name
    SELECT its_setting, its_user, its_value
    WHERE EXISTS (SELECT FROM twinbox_name WHERE setting = its_setting AND used_by = its_user)
    ON CONFLICT DO NOTHING
    RETURNING format('%s=%s for %s', setting, value, used_by) AS name
  )
  SELECT twinbox_audit_add('accept_name', reason, array_agg(name))
  FROM accepted
$$;

COMMENT ON FUNCTION twinbox_accept_name(text, text, text, text) IS 'Allows another value for a name that is recorded.';
