-- compatible
-- Scans of an order's signed paper. The content is in the object store, beside the documents of mandates.
CREATE TABLE papeis_assinados (
  envelope_id text COLLATE "C" NOT NULL REFERENCES envelopes ON DELETE CASCADE,
  hash_sha256 text NOT NULL,
  nome        text NOT NULL,
  tipo_midia  text NOT NULL,
  tamanho     integer NOT NULL,
  enviado_por text NOT NULL,
  enviado_em  timestamptz NOT NULL,
  PRIMARY KEY (envelope_id, hash_sha256)
);
CREATE INDEX papeis_assinados_por_hash ON papeis_assinados (hash_sha256);

-- The paper on which the signature was read.
ALTER TABLE assinaturas ADD COLUMN papel_sha256 text;

-- Retention and erasure delete whole orders, so the content is queued for removal however a row goes.
CREATE FUNCTION release_signed_paper() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO documentos_a_remover (hash_sha256, desde) VALUES (OLD.hash_sha256, now()) ON CONFLICT DO NOTHING;
  RETURN NULL;
END $$;
CREATE TRIGGER papeis_assinados_removidos AFTER DELETE ON papeis_assinados
  FOR EACH ROW EXECUTE FUNCTION release_signed_paper();
