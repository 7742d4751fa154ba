-- Explains why repairing a group of failed messages or events changed nothing, for example because they belong to another consumer.
SELECT coalesce(
  (SELECT CASE
            WHEN part <> :side THEN format('it is a group in the %s. failures says which repairs apply', part)
            WHEN part = 'inbox' THEN format('it belongs to the consumer %1$s. To repair it, use --consumer=%1$s', name)
            ELSE format('it belongs to the topic %1$s. To repair it, use --topic=%1$s', name)
          END
   FROM twinbox_group(:ids)
   LIMIT 1),
  'this group is empty. Its members are repaired, or have failed again or have another state now, or its id is misspelled. failures lists the current groups')
