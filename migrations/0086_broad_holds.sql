-- compatible
-- Up to release 0.5.0, a hold on any area also kept all mandates, documents, free text and lake tables without an area.
-- A hold stays that broad unless it is known to be narrow.

-- The hold_since of the hold that keeps only the area's own records. An earlier release that places another hold does
-- not write this column, so that hold is broad.
ALTER TABLE archive_areas ADD COLUMN narrow_hold_since timestamptz;

CREATE VIEW broad_holds AS
SELECT area_id AS hold_id FROM archive_areas WHERE hold_reason IS NOT NULL AND narrow_hold_since IS DISTINCT FROM hold_since;

-- A date after the upgrade to 0.6.0 proves nothing alone, since 0.5.0 can run on the upgraded database. It does if
-- 0.6.0 created the database, in one run of migrations, or if another kind of hold kept 0.5.0 from starting then.
UPDATE archive_areas SET narrow_hold_since = hold_since
WHERE hold_since > (SELECT applied_at FROM lastro_migrations WHERE number = 77) AND (
  NOT EXISTS (SELECT FROM lastro_migrations one JOIN lastro_migrations next ON next.number = one.number + 1
    WHERE next.number <= 77 AND next.applied_at > one.applied_at + interval '2 seconds')
  OR EXISTS (SELECT FROM legal_holds WHERE hold_since BETWEEN placed_at AND coalesce(released_at, 'infinity')));

-- Release 0.6.0 would delete what a broad hold kept from an erasure. The hold alone does not set the guard, which
-- would also stop the releases that respect it.
CREATE FUNCTION has_broad_hold(hold_ids text[]) RETURNS boolean LANGUAGE sql STABLE
RETURN EXISTS (SELECT FROM broad_holds WHERE hold_id = ANY (hold_ids));

CREATE CONSTRAINT TRIGGER forbid_rollback_broad_hold AFTER INSERT ON erasure_receipts INITIALLY DEFERRED
  FOR EACH ROW WHEN (has_broad_hold(NEW.hold_ids)) EXECUTE FUNCTION forbid_rollback_before(85);
