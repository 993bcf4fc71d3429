-- compatible
-- An order's files also include its contract and digitally signed PDFs, which are not scans.
ALTER TABLE papeis_assinados ADD COLUMN digitalizado boolean NOT NULL DEFAULT true;

-- The verdict on a signed PDF when it was received. It is kept because certificates expire.
CREATE TABLE documentos_assinados (
  envelope_id    text COLLATE "C" NOT NULL,
  hash_sha256    text NOT NULL,
  recebido_em    timestamptz NOT NULL,
  verificacao    jsonb NOT NULL,
  -- Whether the file was shown to be the order's contract plus signatures.
  confere        boolean NOT NULL,
  -- Otherwise, the person who confirmed that it is.
  confirmado_por text,
  confirmado_em  timestamptz,
  PRIMARY KEY (envelope_id, hash_sha256),
  FOREIGN KEY (envelope_id, hash_sha256) REFERENCES papeis_assinados ON DELETE CASCADE
);

-- Set if `assinada_em` is only the signer's claim: when the signature is known to have existed.
ALTER TABLE assinaturas ADD COLUMN recebida_em timestamptz;
