-- compatible
-- Release 0.5.0 derives an item's key from the order id, and would restore an order of several items as one.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_5 AFTER INSERT OR UPDATE OF table_key ON archive_batches INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.table_key ? 'version') EXECUTE FUNCTION forbid_rollback_before(74);
