-- Applies the decision of plan.sql to each call that is in doubt after a restore, and counts the calls per outcome.
SELECT sum(calls) AS count, is_change, NOT is_change AND outcome <> 'keep' AS needs_more,
       CASE outcome
         WHEN 'answer' THEN 'were made, and will be applied with their response'
         WHEN 'replace' THEN 'have failed with another response, and are tried again with the one in this file'
         WHEN 'waive' THEN 'will be applied without a call'
         WHEN 'keep' THEN 'stay in doubt, because they are not in the file. Use --others to settle them'
         WHEN 'several rows' THEN 'stay in doubt, because the file has several rows for each. Keep the row whose response the handler expects'
         WHEN 'other suffix' THEN 'stay in doubt, because the suffix of their rows does not show a complete call. Pass the suffix of the last request in call.camel.yaml as --suffix, and those of other consumers as --foreign. For keys without a suffix, pass --foreign=none if another consumer has sent them, or --suffix=none if they are calls of this consumer. If a call is only partly done, make its other requests by hand, and add the last one to the file'
         WHEN 'in flight' THEN 'stay in doubt, because they began in the last 10 minutes. Try again later'
         WHEN 'partly done' THEN 'stay in doubt, because a request of each has succeeded. Send the other requests by hand, and add the last one to the file'
         WHEN 'unknown keys' THEN 'stay in doubt, because the file has keys that this consumer does not know. If such an event has come back under a new id, replace its key with the one that inbox-dead shows. If it follows from a call that you have just settled, keep the file, and run this again when its event has been emitted. If it has yet to come back for another reason, see docs/restore.md#rare-cases. Name the suffixes of other consumers with --foreign, or remove their rows. Also remove titles, and the rows of events that will not come back'
         WHEN 'unclear' THEN 'stay in doubt, because they may have had another idempotency key, or may have been waived. Find them at the service by their content, add those that were made to the file under their key in inbox-dead, and pass --others=make-all'
         WHEN 'two accounts' THEN format(
           'stay in doubt. %s If it has them, or if the account is the same, confirm that with --complete-since and the time at which your export begins', call_settings_advice(:consumer))
         WHEN 'no proof' THEN format(
           'stay in doubt, because the file may be incomplete: it has no complete call of a message that was applied before %s. Check the account, and that you have all pages. %s Only if you are sure that the export is complete, and the service has no call that old, pass the time at which your export begins as --complete-since. That time must not be later than %1$s',
           outbox_doubt(call_doubt_start(:consumer)) ->> 'outbox_doubt', call_doubt_advice(:consumer))
         ELSE CASE WHEN :commits THEN 'are made now' ELSE 'would be made now, because they are not in the file' END
       END AS text
FROM (SELECT outcome, is_change, CASE WHEN is_change THEN call_decide(CASE outcome WHEN 'replace' THEN 'answer' ELSE outcome END, array_agg(id), :reason, array_agg(response)) ELSE count(*) END AS calls
      FROM plan, LATERAL (SELECT outcome IN ('answer', 'replace', 'make', 'make-all', 'waive')) AS kind (is_change)
      GROUP BY outcome, is_change, id / 10000) AS batch
GROUP BY outcome, is_change
ORDER BY needs_more, outcome
