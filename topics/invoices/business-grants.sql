-- What the topic's handler, metric and operation may do with the consumer's own tables. Their owner runs it with psql:
--   psql "$OWNER_URL" -v ON_ERROR_STOP=1 -v consumer="invoices-consume@my-project.iam" -f topics/invoices/business-grants.sql
GRANT INSERT ON ledger_entry TO :"consumer";
GRANT SELECT, INSERT, UPDATE ON customer_balance TO :"consumer";
GRANT SELECT ON ledger_entry, customer_balance TO twinbox_maintain;
GRANT UPDATE ON customer_balance TO twinbox_maintain;

-- Lets the nightly reconcile read the ledger, if its optional role exists.
DO $$
BEGIN
  IF to_regrole('twinbox_reconcile') IS NOT NULL THEN
    GRANT SELECT ON ledger_entry, customer_balance TO twinbox_reconcile;
  END IF;
END
$$;
