-- compatible
-- The time zone in which a source database evaluated a view or query: a zone, an offset or 'server'. It is 'none' for
-- a plain table. Null means a file, or UTC without anybody having chosen it.
ALTER TABLE loaded_files ADD source_zone text;

-- Release 0.6.0 would add rows that were evaluated in UTC to such a table.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_6 AFTER INSERT OR UPDATE OF replaced_by ON loaded_files INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.source_zone NOT IN ('none', 'UTC') AND NEW.replaced_by IS NULL)
  EXECUTE FUNCTION forbid_rollback_before(85);
