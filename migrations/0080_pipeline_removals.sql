-- compatible
-- Each read of a database starts at the watermark of the latest set.
CREATE INDEX pipeline_sets_latest ON pipeline_sets (pipeline, completed_at) WHERE state = 'merged';

-- Release 0.5.0 does not read the keys that `pipeline backfill --remove-missing` removed: its next rebuild would restore them.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_5 AFTER INSERT ON pipeline_sets INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.progress ? 'removes') EXECUTE FUNCTION forbid_rollback_before(74);
