-- compatible
-- Whether the signing tool rewrote the contract, so that only a comparison by a person can match it.
ALTER TABLE documentos_assinados ADD COLUMN reescrito boolean NOT NULL DEFAULT false;
-- Each review in which a person accepted the file: who, when, why, and the doubts about each signature.
ALTER TABLE documentos_assinados ADD COLUMN aceites jsonb NOT NULL DEFAULT '[]';

-- Set for a signature on paper of which only the day is known. `assinada_em` is then the start of that day.
ALTER TABLE assinaturas ADD COLUMN assinada_no_dia date;
-- Who recorded such a signature, and therefore cannot confirm it.
ALTER TABLE assinaturas ADD COLUMN informada_por text;

-- A signature keeps its day when a restore replays the order's ending.
CREATE OR REPLACE FUNCTION journal_ending() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  SELECT 'desk.ended', jsonb_build_object(
    'order', envelope_id, 'area', area_id, 'event', NEW.tipo_evento, 'cause', NEW.detalhe->>'cause',
    'endedAt', coalesce(desfecho_em, NEW.data_evento),
    'signatures', ARRAY(
      SELECT jsonb_strip_nulls(jsonb_build_object('person', pessoa_id, 'signedAt', assinada_em, 'signedOn', assinada_no_dia))
      FROM assinaturas a
      WHERE NEW.tipo_evento = 'signed' AND a.envelope_id = NEW.envelope_id AND motivo_recusa IS NULL))
  FROM envelopes WHERE envelope_id = NEW.envelope_id;
  RETURN NULL;
END $$;
