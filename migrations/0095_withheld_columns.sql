-- compatible
-- Release 0.6.0 ignores a source's `exclude`, and would copy those columns.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_6 AFTER UPDATE OF progress ON pipeline_sets INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.progress #> '{layout,withheld}' <> '[]') EXECUTE FUNCTION forbid_rollback_before(85);
