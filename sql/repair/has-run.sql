-- Returns whether a consumer or a topic has run in this database. To resume it, it is enough that it was paused here.
SELECT twinbox_has_run(:side, :name)
    OR :operation = 'resume' AND EXISTS (SELECT FROM twinbox_audit WHERE action = 'pause' AND name = :name)
