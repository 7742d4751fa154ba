-- Accepts the open differences of a pair of totals, which ends their alert. It corrects nothing, so a run whose span has them reports them again.
-- @name    The pair: NAME in NAME.totals.postgres.sql
-- @reason  Why the amounts may differ; kept in the audit trail
SELECT reconcile_accept(:consumer, :name, :reason) AS accepted, NULL AS asked
