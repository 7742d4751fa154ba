-- Counts the export's rows by how match.sql has classified them, with up to ten key suffixes or line numbers as examples.
SELECT count(*) AS count,
       format(CASE kind
                WHEN 'complete' THEN 'show a complete call of this consumer. Suffixes: %1$s'
                WHEN 'foreign' THEN 'belong to other consumers, and are ignored'
                WHEN 'later' THEN 'belong to events that are still scheduled or unpublished. Keep the file, to settle their calls when they arrive'
                WHEN 'undecided' THEN 'may be only a part of a call, or belong to another consumer. Suffixes: %1$s'
                ELSE 'have a key that this consumer does not know. Lines: %2$s'
              END,
              array_to_string((array_agg(DISTINCT left(suffix, 40)))[1 : 10], ', ') || CASE WHEN count(DISTINCT suffix) > 10 THEN ' and more' ELSE '' END,
              array_to_string((array_agg(line ORDER BY line))[1 : 10], ', ') || CASE WHEN count(*) > 10 THEN ' and more' ELSE '' END) AS text
FROM made
GROUP BY kind
ORDER BY kind
