-- Returns whether a consumer or topic has ever run in this database. `resume` also accepts one that was paused before its first start.
SELECT twinbox_has_run(:side, :name)
    OR :operation = 'resume' AND EXISTS (SELECT FROM twinbox_audit WHERE action = 'pause' AND name = :name)
