-- Records a result, with the groups that were not equal. A million are enough to notice one that stays left out.
SELECT reconcile_record(CAST(:row AS jsonb) || CASE WHEN :has_groups THEN jsonb_build_object('unequal', ARRAY(
         SELECT hash
         FROM twinbox_unequal
         -- Rows that are dated in the future are not owed yet, unless the ledger already has their group.
         WHERE state <> 'earlier' AND (state = 'later' AND first_watermark > now()) IS NOT TRUE
         ORDER BY state <> 'left out', hash
         LIMIT 1000000)) ELSE '{}' END)
