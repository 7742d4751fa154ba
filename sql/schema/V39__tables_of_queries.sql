-- Topics may share a source. The tables that their queries read tell a second topic from a renamed one.

CREATE TABLE produce_table (
  topic_name text COLLATE "C" NOT NULL,
  source     text COLLATE "C" NOT NULL,
  table_name text COLLATE "C" NOT NULL,
  CONSTRAINT produce_table_pkey PRIMARY KEY (topic_name, source, table_name)
);

COMMENT ON TABLE produce_table IS
  'The BigQuery tables that the queries of a topic have named, as dataset.table in lower case. A wildcard table ends with *.';

CREATE FUNCTION produce_record_tables(its_topic text, its_source text, its_tables text[])
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  INSERT INTO produce_table
  SELECT its_topic, its_source, lower(name) FROM unnest(its_tables) AS name
  ON CONFLICT DO NOTHING
$$;

COMMENT ON FUNCTION produce_record_tables(text, text, text[]) IS 'Records the tables of a query when its produce starts.';

CREATE FUNCTION produce_similar_topics(its_topic text, its_source text, query_hash text, its_tables text[])
RETURNS TABLE (name text, has_known_tables boolean)
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  SELECT produce_recall_names(its_topic, its_source, query_hash);

  WITH other AS (
    SELECT value AS name,
           -- Versions up to 0.6.0 record no tables, and those of another source say nothing about this one.
           EXISTS (
             SELECT FROM produce_table
             WHERE topic_name = value
               AND (source = its_source OR NOT EXISTS (SELECT FROM produce_watermark WHERE topic_name = value AND source = its_source))
           ) AS has_known_tables,
           EXISTS (
             SELECT FROM produce_table, unnest(its_tables) AS given, lower(given) AS own
             WHERE topic_name = value
               AND (table_name = own
                    OR table_name LIKE '%*' AND starts_with(own, rtrim(table_name, '*'))
                    OR own LIKE '%*' AND starts_with(table_name, rtrim(own, '*')))
           ) AS shares_table
    FROM twinbox_name
    WHERE setting = 'query.sql' AND used_by = query_hash AND value <> its_topic
  ),
  suspect AS (
    SELECT name, has_known_tables FROM other WHERE shares_table OR NOT has_known_tables OR cardinality(its_tables) = 0
  ),
  allowed AS (
    INSERT INTO twinbox_name
    SELECT 'query.sql', query_hash, its_topic WHERE EXISTS (TABLE other) AND NOT EXISTS (TABLE suspect)
    ON CONFLICT DO NOTHING
  )
  SELECT * FROM suspect ORDER BY name
$$;

COMMENT ON FUNCTION produce_similar_topics(text, text, text, text[]) IS
  'Runs before twinbox_use_names. Returns the topics that have used this query or source, unless they are known to read other tables. If none is left, the topic may use the query.';
