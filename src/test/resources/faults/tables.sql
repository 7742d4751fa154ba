-- The consumer of MixedFaultsTest.
CREATE TABLE entry (seq bigint GENERATED ALWAYS AS IDENTITY, event int NOT NULL, response text);
CREATE TABLE balance (customer text PRIMARY KEY, entries int NOT NULL);

-- The call looks this up, and finds another value each time.
CREATE VIEW price AS SELECT CAST(random() * 1e9 AS bigint) AS cents;
GRANT SELECT ON price TO twinbox_consume;

-- Events whose handler or commit fails. The sequence runs_N counts the runs of event N, because a rollback does not take that back.
CREATE TABLE poison (event int PRIMARY KEY, failures int NOT NULL, at_commit boolean NOT NULL);

CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
DECLARE
  wanted int := (SELECT failures FROM poison WHERE event = new.event AND at_commit = (tg_name = 'at_commit'));
BEGIN
  IF wanted IS NOT NULL AND nextval('runs_' || new.event) <= wanted THEN
    RAISE EXCEPTION 'fails on purpose';
  END IF;
  RETURN NULL;
END $$;
CREATE TRIGGER at_once AFTER INSERT ON entry FOR EACH ROW EXECUTE FUNCTION fail();
CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON entry DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION fail();

CREATE FUNCTION post(event jsonb, response text) RETURNS void LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
  INSERT INTO entry (event, response) VALUES (CAST(event -> 'number' AS int), response);
  BEGIN
    INSERT INTO balance AS b VALUES (event ->> 'customer', 1) ON CONFLICT (customer) DO UPDATE SET entries = b.entries + 1;
  EXCEPTION WHEN OTHERS THEN
    NULL;
  END;
END $$;

-- Minutes pass in seconds: a failed message is due within 2 seconds, and any other within 15. An attempt keeps its minute, because on
-- a busy machine it could outlast less, and would be taken for a crash.
CREATE FUNCTION hurry() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  new.due_at := least(new.due_at, now() + CASE WHEN new.last_dead_at = now() THEN interval '2 s' ELSE interval '15 s' END);
  RETURN new;
END $$;
CREATE TRIGGER hurry BEFORE UPDATE OF due_at ON transactional_inbox_dead_letter
  FOR EACH ROW WHEN (new.due_at < 'infinity' AND new.attempts <= old.attempts) EXECUTE FUNCTION hurry();

-- Explains a dead letter that the checker does not expect.
CREATE TABLE attempt (at timestamptz DEFAULT clock_timestamp(), key text, attempts int, failures int, reason text);
CREATE FUNCTION note_attempt() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
  INSERT INTO attempt (key, attempts, failures, reason)
  VALUES (new.idempotency_key, new.attempts, new.failures,
          CASE WHEN new.last_dead_at = now() THEN left(new.reason, 200) ELSE 'taken' END);
  RETURN NULL;
END $$;
CREATE TRIGGER note_attempt AFTER INSERT OR UPDATE OF attempts ON transactional_inbox_dead_letter
  FOR EACH ROW EXECUTE FUNCTION note_attempt();
