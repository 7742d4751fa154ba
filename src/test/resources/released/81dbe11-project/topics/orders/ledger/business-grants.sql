-- What the handler may do with the consumer's tables in production. `twinbox grant` runs it, or psql -v consumer=USER.
GRANT INSERT ON ledger_orders, event_audit TO :"consumer";

-- Lets `twinbox reconcile` read the table to compare amounts. It has the role twinbox_maintain in the maintain pod, and
-- twinbox_reconcile in the nightly job. The second role is optional, so it may not exist.
GRANT SELECT ON ledger_orders TO twinbox_maintain;
DO $$
BEGIN
  IF to_regrole('twinbox_reconcile') IS NOT NULL THEN
    GRANT SELECT ON ledger_orders TO twinbox_reconcile;
  END IF;
END
$$;
