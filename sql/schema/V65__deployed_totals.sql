-- Only the deployed totals end their alarm.

SELECT twinbox_lock_with_retries('LOCK reconcile_pair IN ACCESS EXCLUSIVE MODE');

ALTER TABLE reconcile_pair ADD hash text;

COMMENT ON COLUMN reconcile_pair.hash IS 'Identifies the text of the deployed totals. NULL if that is unknown, in which case any totals count.';

-- The rest of this file is generated from sql/functions. See CONTRIBUTING.md.

CREATE OR REPLACE FUNCTION reconcile_expect(its_consumer text, names text[], nightly boolean)
RETURNS void
LANGUAGE sql
SET search_path FROM CURRENT
SECURITY DEFINER
AS $$
  INSERT INTO reconcile_pair AS p (consumer, name, hash, scheduled_since, removed_at)
  SELECT its_consumer, name, nullif(max(split_part(pair, '/', 2)), ''),
         CASE WHEN nightly AND bool_or(is_there) THEN now() END, CASE WHEN NOT bool_or(is_there) THEN now() END
  FROM (SELECT unnest(CASE WHEN nightly AND names = '{}' THEN '{""}' ELSE names END), true
        UNION SELECT name, false FROM reconcile_pair WHERE consumer = its_consumer
        UNION SELECT name, false FROM reconcile_result WHERE consumer = its_consumer) AS known (pair, is_there),
       split_part(pair, '/', 1) AS name
  GROUP BY name
  ORDER BY name
  ON CONFLICT ON CONSTRAINT reconcile_pair_pkey
  DO UPDATE SET hash = excluded.hash,
                scheduled_since = CASE WHEN excluded.scheduled_since IS NOT NULL
                                       THEN coalesce(CASE WHEN p.removed_at IS NULL THEN p.scheduled_since END, now()) END,
                -- The empty name stands for the folder's events, which a nightly run also checks if there are totals.
                removed_at = CASE WHEN p.name = '' AND nightly AND names <> '{}' THEN p.removed_at ELSE excluded.removed_at END
$$;

COMMENT ON FUNCTION reconcile_expect(text,text[],boolean) IS
  'Records the names of the totals that `reconcile` compares for a consumer, and whether it does so every night. A name may be followed by a slash and the hash of its deployed files.';

CREATE OR REPLACE FUNCTION reconcile_record(comparison jsonb)
RETURNS void
LANGUAGE sql
SECURITY DEFINER
SET search_path FROM CURRENT
AS $$
  INSERT INTO reconcile_result
    (topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed, origin, unsettled,
     findings, first_lost_at, unread_since, is_excused, accepted_at)
  SELECT topic_name, consumer, name, scheduled, since, until, result, reason, groups, differing, totals, examples, bytes_billed, origin, coalesce(unsettled, 0),
         findings, first_lost_at, unread_since, is_excused, CASE WHEN reconcile_is_accepted(consumer, name, findings) THEN now() END
  FROM jsonb_populate_record(CAST(NULL AS reconcile_result), comparison || coalesce((
         SELECT jsonb_build_object('result', 'not final', 'scheduled', false, 'is_excused', false, 'findings', NULL,
                                   'reason', 'The totals of this run were not the deployed ones. If they should be, deploy them, and run reconcile again.')
         FROM jsonb_populate_record(CAST(NULL AS reconcile_result), comparison) AS r
         JOIN reconcile_pair USING (consumer, name)
         WHERE hash <> comparison ->> 'hash' AND (result <> 'different' OR reconcile_is_accepted(consumer, name, findings))), '{}'));

  UPDATE reconcile_result
  SET may_be_open = false
  WHERE may_be_open AND consumer = comparison ->> 'consumer' AND id NOT IN (SELECT id FROM reconcile_open);
$$;

COMMENT ON FUNCTION reconcile_record(jsonb) IS
  'Adds a row to reconcile_result. The row counts as accepted if an operator has accepted the same findings before. Totals whose hash is not that of the deployed ones can only report a new difference. Any other result of theirs is stored as not final, so that it ends no alarm.';
