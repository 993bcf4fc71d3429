-- compatible
-- The lake table gold.ordens, and pseudonyms in publications.

-- Has one row while the export maintains gold.ordens.
CREATE TABLE orders_table (
  only_row  boolean PRIMARY KEY DEFAULT true CHECK (only_row),
  -- Null if the installation has had the table from its start.
  opened_at timestamptz
);

-- An installation that has already served has readers who never saw amounts, so there an administrator opens it.
INSERT INTO orders_table (opened_at)
SELECT NULL WHERE NOT EXISTS (SELECT FROM segredos_instalacao) AND NOT EXISTS (SELECT FROM envelopes);

-- Release 0.6.0 would neither update the table nor erase in it.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_6 AFTER INSERT ON orders_table INITIALLY DEFERRED
  FOR EACH ROW EXECUTE FUNCTION forbid_rollback_before(85);

-- The table says who has signed and who is missing, which changes without a change of state.
CREATE TRIGGER export_revision AFTER UPDATE OF conferencias ON envelopes
  FOR EACH ROW WHEN (OLD.status_envelope = 'concluido' AND NEW.desfecho_assinatura IS NULL AND OLD.conferencias <> NEW.conferencias)
  EXECUTE FUNCTION anotar_desfecho();
CREATE TRIGGER export_progress AFTER UPDATE OF conferencia ON partes
  FOR EACH ROW WHEN (OLD.conferencia IS DISTINCT FROM NEW.conferencia) EXECUTE FUNCTION anotar_desfecho();

-- Release 0.6.0 would remove these columns from the copy.
CREATE FUNCTION has_pseudonym(columns text[]) RETURNS boolean LANGUAGE sql IMMUTABLE
  RETURN EXISTS (SELECT FROM unnest(columns) name WHERE name ~* '_pseudonimo$');
CREATE CONSTRAINT TRIGGER forbid_rollback_of_pseudonyms AFTER INSERT OR UPDATE ON publications INITIALLY DEFERRED
  FOR EACH ROW WHEN (has_pseudonym(NEW.personal)) EXECUTE FUNCTION forbid_rollback_before(85);
