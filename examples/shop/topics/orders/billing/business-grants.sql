-- Grants the handler's permissions in production. Run this file with `twinbox grant`, or with psql -v consumer=USER.
GRANT SELECT, INSERT ON payment TO :"consumer";
GRANT SELECT ON payment_outcome TO :"consumer";
GRANT INSERT ON refund TO :"consumer";

-- Lets `twinbox reconcile` read the amounts, in the maintain pod and in the nightly job. The job's role may not exist.
GRANT SELECT ON placed_order, payment TO twinbox_maintain;
DO $$
BEGIN
  IF to_regrole('twinbox_reconcile') IS NOT NULL THEN
    GRANT SELECT ON placed_order, payment TO twinbox_reconcile;
  END IF;
END
$$;
