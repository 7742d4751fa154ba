-- Returns whether a consumer or topic has ever run in this database. For the command `resume`, it is enough that it was once paused.
SELECT twinbox_has_run(:side, :name)
    OR :operation = 'resume' AND EXISTS (SELECT FROM twinbox_audit WHERE action = 'pause' AND name = :name)
