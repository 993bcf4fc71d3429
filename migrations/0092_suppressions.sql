-- compatible
-- An erasure request whose records are kept from coming back; see src/platform/privacy/suppressions.ts.
CREATE TABLE suppressions (
  suppression_id text COLLATE "C" PRIMARY KEY,
  reference      text NOT NULL,
  -- The person's opaque ids. The key of the first one also keys the other hashes.
  person_ids     text[] NOT NULL,
  -- Null for an erasure of an earlier release.
  masked_bucket  bigint,
  started_at     timestamptz NOT NULL,
  ended_at       timestamptz,
  ended_by       text
);
CREATE INDEX suppressions_by_person ON suppressions USING gin (person_ids);

-- Keyed hashes of the records that an erasure treated alike in one place: a lake table, or `mandates`.
CREATE TABLE erased_records (
  batch_id       text COLLATE "C" PRIMARY KEY,
  suppression_id text COLLATE "C" NOT NULL,
  place          text NOT NULL,
  treatment      text NOT NULL CHECK (treatment IN ('delete', 'anonymise', 'keep')),
  records        integer NOT NULL,
  hashes         text[] NOT NULL,
  remembered_at  timestamptz NOT NULL DEFAULT clock_timestamp()
);
CREATE INDEX erased_records_by_place ON erased_records (place, suppression_id);

-- How often records of an erased person arrived in a place, by what became of them.
CREATE TABLE erasure_returns (
  return_id      text COLLATE "C" PRIMARY KEY,
  suppression_id text COLLATE "C" NOT NULL,
  place          text NOT NULL,
  outcome        text NOT NULL CHECK (outcome IN ('left_out', 'anonymised', 'stored', 'unchecked')),
  records        bigint NOT NULL,
  first_at       timestamptz NOT NULL DEFAULT now(),
  last_at        timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX erasure_returns_by_suppression ON erasure_returns (suppression_id);

INSERT INTO suppressions (suppression_id, reference, person_ids, started_at)
SELECT DISTINCT ON (reference, person_ids) receipt_id, reference, person_ids, erased_at
FROM erasure_receipts ORDER BY reference, person_ids, erased_at;

-- Release 0.6.0 may still erase during an upgrade, and after a rollback.
CREATE FUNCTION suppress_after_receipt() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO suppressions (suppression_id, reference, person_ids, started_at)
  SELECT NEW.receipt_id, NEW.reference, NEW.person_ids, NEW.erased_at
  WHERE NOT EXISTS (SELECT FROM suppressions WHERE reference = NEW.reference AND person_ids && NEW.person_ids);
  RETURN NULL;
END $$;
CREATE TRIGGER suppress AFTER INSERT ON erasure_receipts FOR EACH ROW EXECUTE FUNCTION suppress_after_receipt();

CREATE TRIGGER journal AFTER INSERT OR UPDATE ON suppressions
  FOR EACH ROW EXECUTE FUNCTION journal_row('privacy.suppression');
CREATE TRIGGER journal AFTER INSERT OR UPDATE ON erased_records
  FOR EACH ROW EXECUTE FUNCTION journal_row('privacy.erased-records');
CREATE TRIGGER journal AFTER INSERT OR UPDATE ON erasure_returns
  FOR EACH ROW EXECUTE FUNCTION journal_row('privacy.return');

CREATE CONSTRAINT TRIGGER forbid_rollback_0_6 AFTER INSERT ON erased_records INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.treatment <> 'keep') EXECUTE FUNCTION forbid_rollback_before(85);
CREATE CONSTRAINT TRIGGER forbid_rollback_erased_seats AFTER INSERT ON versoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (strpos(NEW.conteudo, '"apagada-') > 0) EXECUTE FUNCTION forbid_rollback_before(85);
