-- What the handler may do with the consumer's tables in production. `twinbox grant` runs it, or psql -v consumer=USER.
GRANT INSERT ON ledger_orders TO :"consumer";

-- What reconcile reads to compare amounts: in maintain, and in the nightly job, whose role is optional.
GRANT SELECT ON ledger_orders TO twinbox_maintain;
DO $$
BEGIN
  IF to_regrole('twinbox_reconcile') IS NOT NULL THEN
    GRANT SELECT ON ledger_orders TO twinbox_reconcile;
  END IF;
END
$$;
