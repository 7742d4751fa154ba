-- A changed row that was not sent is a fault until somebody accepts it. R__roles.sql sets the final search paths.

SELECT twinbox_lock_with_retries('LOCK produce_changed IN ACCESS EXCLUSIVE MODE');

-- Accepts the existing rows, so that an upgrade pages nobody. Rewriting the table is faster than updating each row.
ALTER TABLE produce_changed
  ADD accepted_hash bytea GENERATED ALWAYS AS (payload_hash) STORED,
  ADD earlier_hashes bytea[];
ALTER TABLE produce_changed ALTER accepted_hash DROP EXPRESSION;

CREATE INDEX produce_changed_open ON produce_changed (topic_name) WHERE accepted_hash IS DISTINCT FROM payload_hash;

COMMENT ON COLUMN produce_changed.accepted_hash IS 'The row is an open fault while this is distinct from payload_hash.';
COMMENT ON COLUMN produce_changed.earlier_hashes IS 'The last values of payload_hash, newest first.';

CREATE FUNCTION produce_changed_again()
RETURNS trigger
LANGUAGE plpgsql
AS $$
BEGIN
  -- A payload that has come twice before takes turns with others, and was accepted with them. Any other one opens the fault.
  new.accepted_hash := CASE WHEN old.accepted_hash = old.payload_hash AND cardinality(array_positions(old.earlier_hashes, new.payload_hash)) > 1
                            THEN new.payload_hash END;
  new.earlier_hashes := (old.payload_hash || old.earlier_hashes)[1 : 20];
  RETURN new;
END
$$;

COMMENT ON FUNCTION produce_changed_again() IS 'Keeps a fault from opening and closing by itself while a key''s payloads alternate.';

CREATE TRIGGER produce_changed_again
BEFORE UPDATE ON produce_changed
FOR EACH ROW WHEN (old.payload_hash <> new.payload_hash) EXECUTE FUNCTION produce_changed_again();

CREATE FUNCTION produce_accept_changed(ids uuid[], reason text)
RETURNS bigint
LANGUAGE sql
SET search_path FROM CURRENT
AS $$
  WITH open AS (
    SELECT id
    FROM produce_changed
    WHERE id IN (SELECT unnest(ids)) AND accepted_hash IS DISTINCT FROM payload_hash
    -- In the order in which produce locks them.
    ORDER BY id
    FOR UPDATE
  ),
  accepted AS (
    UPDATE produce_changed SET accepted_hash = payload_hash WHERE id IN (TABLE open) RETURNING id
  )
  SELECT twinbox_audit_add('accept_changed', reason, array_agg(CAST(id AS text)))
  FROM accepted
$$;

COMMENT ON FUNCTION produce_accept_changed(uuid[], text) IS 'Accepts that the changed payloads of these events were not sent. It sends nothing.';
