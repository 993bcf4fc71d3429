-- compatible
-- Publications: lake tables and views that are copied to another PostgreSQL database.

-- A removed publication keeps its row, so that a restore cannot bring it back.
CREATE TABLE publications (
  name          text PRIMARY KEY,
  -- Marks the publication's tables in the target database.
  id            text NOT NULL,
  connection    text NOT NULL,
  area          text NOT NULL,
  -- Empty once its removal has begun.
  tables        text[] NOT NULL,
  personal      text[] NOT NULL,
  every_minutes int NOT NULL,
  changed_at    timestamptz NOT NULL,
  removed_at    timestamptz
);

-- What the last refresh left in the target database.
CREATE TABLE publication_copies (
  name         text PRIMARY KEY REFERENCES publications,
  address      text NOT NULL,
  tables       jsonb NOT NULL,
  refreshed_at timestamptz NOT NULL
);

-- Erasures that have not reached a copy yet.
CREATE TABLE publication_erasures (
  name      text NOT NULL REFERENCES publications,
  person_id text NOT NULL,
  erased_at timestamptz NOT NULL,
  PRIMARY KEY (name, person_id)
);

CREATE FUNCTION journal_publication() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body) VALUES ('lake.publication', to_jsonb(NEW));
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER INSERT OR UPDATE ON publications
  FOR EACH ROW EXECUTE FUNCTION journal_publication();

-- Release 0.5.0 would neither erase in the copy nor list it.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_5 AFTER INSERT OR UPDATE ON publications INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.removed_at IS NULL) EXECUTE FUNCTION forbid_rollback_before(74);
