-- compatible
-- Legal holds on an order, a company or a person; one retention period for an area; the receipts of erasures.

-- A hold on an area stays in archive_areas, where earlier releases read it.
CREATE TABLE legal_holds (
  hold_id     text PRIMARY KEY,
  kind        text NOT NULL CHECK (kind IN ('order', 'company', 'person')),
  -- An order's id, a CNPJ or a CPF. It is cleared when the hold is lifted.
  subject     text,
  -- The subject's opaque ids, by which credit decisions name it.
  person_ids  text[] NOT NULL,
  reason      text NOT NULL,
  placed_by   text NOT NULL,
  placed_at   timestamptz NOT NULL,
  released_at timestamptz,
  CHECK ((subject IS NULL) = (released_at IS NOT NULL))
);
CREATE UNIQUE INDEX legal_holds_active ON legal_holds (kind, subject, md5(reason)) WHERE subject IS NOT NULL;

CREATE TRIGGER journal AFTER INSERT OR UPDATE OF released_at ON legal_holds
  FOR EACH ROW EXECUTE FUNCTION journal_row('privacy.hold');
CREATE CONSTRAINT TRIGGER forbid_rollback_0_5 AFTER INSERT ON legal_holds INITIALLY DEFERRED
  FOR EACH ROW EXECUTE FUNCTION forbid_rollback_before(74);

-- `key` is what a record is compared with. A company's is the root of its CNPJ, which its branches share.
CREATE VIEW active_holds AS
SELECT hold_id, kind, subject, CASE WHEN kind = 'company' THEN left(subject, 8) ELSE subject END AS key, person_ids,
  reason, placed_by, placed_at
FROM legal_holds WHERE subject IS NOT NULL
UNION ALL
SELECT area_id, 'area', area_id, area_id, '{}', hold_reason, coalesce(hold_by, ''), hold_since
FROM archive_areas WHERE hold_reason IS NOT NULL;

-- Set once a person has confirmed that retention_months replaces the stored dates of the area's desk orders. It is the
-- longest evidenceRetentionDays that the confirmation covers.
ALTER TABLE archive_areas ADD COLUMN confirmed_days integer;
CREATE CONSTRAINT TRIGGER forbid_rollback_0_5 AFTER INSERT OR UPDATE OF confirmed_days ON archive_areas INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.confirmed_days IS NOT NULL) EXECUTE FUNCTION forbid_rollback_before(74);

-- The evidenceRetentionDays that the area's source gave when the retention job last asked.
ALTER TABLE areas ADD COLUMN source_retention_days integer;

-- What decides how long an area's orders are kept. `evidence_days` is null if the area's record leaves it unset.
CREATE VIEW area_retention AS
SELECT *, confirmed_days IS NOT NULL AND months IS NOT NULL AND coalesce(evidence_days, 0) <= confirmed_days AS is_confirmed
FROM (
  SELECT area_id, rules.retention_months AS months, rules.confirmed_days, record.conteudo IS NOT NULL AS is_stored,
    CASE WHEN record.conteudo IS NOT NULL THEN (record.conteudo::json->>'evidenceRetentionDays')::int
      ELSE greatest(areas.source_retention_days, (
        SELECT (e.parametros->>'evidenceRetentionDays')::int FROM envelopes e WHERE e.area_id = known.area_id
        ORDER BY e.envelope_id DESC LIMIT 1))
    END AS evidence_days
  FROM (SELECT area_id FROM areas UNION SELECT area_id FROM archive_areas UNION SELECT area_id FROM archive_batches
    UNION SELECT chave COLLATE "default" FROM mandatos WHERE tipo = 'areas') known
    LEFT JOIN areas USING (area_id)
    LEFT JOIN archive_areas rules USING (area_id)
    LEFT JOIN (SELECT chave, conteudo FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao) WHERE tipo = 'areas') record
      ON record.chave = known.area_id
) settings;

-- One row for each run of `lastro erase`. It names the person only by opaque id, and counts what was erased.
CREATE TABLE erasure_receipts (
  receipt_id text COLLATE "C" PRIMARY KEY,
  reference  text NOT NULL,
  person_ids text[] NOT NULL,
  erased_by  text NOT NULL,
  erased_at  timestamptz NOT NULL,
  -- The holds that kept something.
  hold_ids   text[] NOT NULL,
  outcome    jsonb NOT NULL
);
CREATE INDEX erasure_receipts_by_reference ON erasure_receipts (reference);
CREATE INDEX erasure_receipts_by_person ON erasure_receipts USING gin (person_ids);
CREATE TRIGGER journal AFTER INSERT ON erasure_receipts FOR EACH ROW EXECUTE FUNCTION journal_row('privacy.receipt');

-- The recipient's CPF, so that an erasure finds the e-mail after its order or mandate has changed.
ALTER TABLE emails ADD COLUMN documento text;
