-- Returns whether a consumer or a topic has run in this database. For the command resume, having been paused here also counts.
SELECT twinbox_has_run(:side, :name)
    OR :operation = 'resume' AND EXISTS (SELECT FROM twinbox_audit WHERE action = 'pause' AND name = :name)
