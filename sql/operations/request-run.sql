-- Asks the running service (twinbox serve) to run a query or reconcile now, with its own files, settings and account. The schedule stays as it is.
-- @job     produce runs the topic's query. reconcile checks the topic and its consumers, or only the selected consumer
-- @name=   A topic, a consumer, or TOPIC/SOURCE for a query, instead of the selected one
-- @reason  Your reason, such as the job that has loaded the rows; kept in the audit trail
SELECT CAST(:job AS text) AS job, name, NULL AS asked
FROM twinbox_request_run(:job, coalesce(:name, CASE WHEN :job = 'produce' AND :source <> '' THEN :topic || '/' || :source
                                                    WHEN :job = 'reconcile' AND :consumer <> '' THEN :consumer
                                                    ELSE :topic END), :reason) AS name
