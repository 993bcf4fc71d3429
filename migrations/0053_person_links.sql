-- compatible
-- The opaque id of the customer that a decision was requested for, by which an erasure or an access request finds it.
ALTER TABLE decisoes_credito ADD COLUMN pessoa_id text;

-- Whose a file is, from the deletion of the order or mandate entry that said so until the file itself is removed.
CREATE TABLE released_files (
  sha256      text NOT NULL,
  person_id   text NOT NULL,
  is_contract boolean NOT NULL DEFAULT false,
  PRIMARY KEY (sha256, person_id)
);

CREATE FUNCTION remember_released_files() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO released_files (sha256, person_id, is_contract)
  SELECT p.hash_sha256, people.pessoa_id, p.hash_sha256 IS NOT DISTINCT FROM OLD.pedido->'contract'->>'sha256'
  FROM papeis_assinados p, (
    SELECT pessoa_id FROM participantes WHERE envelope_id = OLD.envelope_id
    UNION SELECT pessoa_id FROM assinaturas WHERE envelope_id = OLD.envelope_id) people
  WHERE p.envelope_id = OLD.envelope_id AND people.pessoa_id IS NOT NULL
  ON CONFLICT DO NOTHING;
  RETURN OLD;
END $$;
CREATE TRIGGER envelopes_released_files BEFORE DELETE ON envelopes
  FOR EACH ROW EXECUTE FUNCTION remember_released_files();
