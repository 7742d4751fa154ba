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
           'stay in doubt, because the file has keys that this consumer does not know, as in row %s. Such a row may be one of these calls, another consumer''s, or that of an event that is still missing. Correct the file, or pass --others=make-all',
           (SELECT coalesce(min(line) FILTER (WHERE line > 1), 1) FROM made WHERE key IS NULL))
         WHEN 'unclear' THEN
           'stay in doubt, because they may have had another key, or a waiver. Find them at the service by their content, add those that were made to the file under their key in inbox-dead, and pass --others=make-all'
       END AS outcome,
       outcome NOT IN ('answered', 'made', 'waived', 'kept') AS needs_more
FROM plan
GROUP BY plan.outcome
ORDER BY needs_more, plan.outcome
