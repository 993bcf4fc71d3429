-- compatible
-- Release 0.8.0 ignores a source's `readAs`. It would store nulls in silver, and the values under an unprotected name.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_8 AFTER UPDATE OF progress ON pipeline_sets INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.progress #> '{layout,renamed}' <> '[]') EXECUTE FUNCTION forbid_rollback_before(109);
