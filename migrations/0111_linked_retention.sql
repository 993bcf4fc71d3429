-- compatible
-- Whether a lake table's `retain` has `linked`, which release 0.8.0 cannot read.
ALTER TABLE linked_tables ADD COLUMN has_linked_period boolean NOT NULL DEFAULT false;
CREATE CONSTRAINT TRIGGER forbid_rollback_0_8 AFTER INSERT OR UPDATE ON linked_tables INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.has_linked_period) EXECUTE FUNCTION forbid_rollback_before(109);

-- Every build of a SQL model looks for the receipts that wait for one.
CREATE INDEX erasure_receipts_awaiting_builds ON erasure_receipts (receipt_id) WHERE outcome->'awaitedBuilds' <> '[]';
