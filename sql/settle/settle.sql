-- Carries out the plan, and counts the calls by their outcome.
SELECT CASE outcome
         WHEN 'answered' THEN sum(CASE WHEN outcome = 'answered' THEN call_answer(id, response, :reason) END)
         WHEN 'made' THEN call_settle(array_agg(id), false, :reason)
         WHEN 'waived' THEN call_settle(array_agg(id), true, :reason)
         ELSE count(*)
       END AS calls,
       CASE outcome
         WHEN 'answered' THEN 'were made, and take effect with their response'
         WHEN 'made' THEN 'are made now'
         WHEN 'waived' THEN 'take effect without a call'
         WHEN 'kept' THEN 'stay in doubt, because they are not in the file. --others decides about them'
         WHEN 'several rows' THEN 'stay in doubt, because the file has several rows for each. Keep the row whose response the handler expects'
         WHEN 'in flight' THEN 'stay in doubt, because they began in the last 10 minutes. Try again later'
         WHEN 'partly done' THEN 'stay in doubt, because a request of each has succeeded. Make the others by hand, and add them to the file'
         WHEN 'unknown keys' THEN format(
           'stay in doubt, because this consumer does not know the key in row %s of the file. If that event has come back under a new id, replace the key with the one that inbox-dead shows. If it has yet to come back, see docs/restore.md#rare-cases. Remove the rows of other consumers, and of events that will not come back',
           (SELECT array_to_string((array_agg(line ORDER BY line))[1 : 10], ', ') || CASE WHEN count(*) > 10 THEN format(' and %s more', count(*) - 10) ELSE '' END
            FROM made WHERE key IS NULL))
         WHEN 'unclear' THEN
           'stay in doubt, because they may have had another key, or a waiver. Find them at the service by their content, add those that were made to the file under their key in inbox-dead, and pass --others=make-all'
       END AS outcome,
       outcome NOT IN ('answered', 'made', 'waived', 'kept') AS needs_more
FROM plan
GROUP BY plan.outcome
ORDER BY needs_more, plan.outcome
