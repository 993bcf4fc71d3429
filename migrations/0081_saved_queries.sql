-- compatible
-- Saved queries and dashboards, and reports that are a query's result.

CREATE TABLE saved_analyses (
  kind        text NOT NULL CHECK (kind IN ('query', 'dashboard')),
  id          text NOT NULL,
  client_id   text NOT NULL,
  subject     text NOT NULL,
  -- An area, * for everyone with lake:read, or null for the owner alone.
  shared_with text,
  definition  jsonb NOT NULL,
  changed_at  timestamptz NOT NULL,
  PRIMARY KEY (kind, id)
);
CREATE INDEX saved_analyses_by_owner ON saved_analyses (client_id, subject);

CREATE FUNCTION journal_unshared_analysis() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  VALUES ('desk.analysis-unshared', jsonb_build_object('kind', OLD.kind, 'id', OLD.id, 'sharedWith', OLD.shared_with));
  RETURN NULL;
END $$;
CREATE TRIGGER journal_delete AFTER DELETE ON saved_analyses
  FOR EACH ROW WHEN (OLD.shared_with IS NOT NULL) EXECUTE FUNCTION journal_unshared_analysis();
CREATE TRIGGER journal_update AFTER UPDATE OF shared_with ON saved_analyses
  FOR EACH ROW WHEN (OLD.shared_with IS NOT NULL AND OLD.shared_with IS DISTINCT FROM NEW.shared_with)
  EXECUTE FUNCTION journal_unshared_analysis();

-- The tables that a query's result was read from, and how they were protected. Null for reports on orders.
ALTER TABLE relatorios ADD COLUMN leituras jsonb;

-- An erasure by release 0.5.0 would leave such a result in the store.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_5 AFTER UPDATE OF leituras ON relatorios INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.leituras IS NOT NULL) EXECUTE FUNCTION forbid_rollback_before(74);
