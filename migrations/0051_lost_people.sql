-- compatible
-- The journal names a person only by a keyed hash. If a restore loses the record of somebody whose CPF the database does
-- not have, that hash is the key of their row in `unconfirmed_mandates` until a mandate names them (docs/operations/recovery.md).

-- The HMAC keys of those hashes, padded as in RFC 2104. They decrypt nothing, and are deleted with the last such row.
CREATE TABLE lost_subject_keys (
  inner_pad bytea PRIMARY KEY,
  outer_pad bytea NOT NULL
);

CREATE INDEX unconfirmed_subjects ON unconfirmed_mandates (chave) WHERE tipo = 'people' AND length(chave) = 64;

-- The keys, and the hashes under which they may be unconfirmed.
CREATE FUNCTION with_subjects(keys text[]) RETURNS text[] LANGUAGE sql STABLE AS $$
  SELECT keys || ARRAY(
    SELECT encode(sha256(outer_pad || sha256(inner_pad || convert_to(key, 'UTF8'))), 'hex')
    FROM lost_subject_keys, unnest(keys) key)
$$;

-- Replaces the hashes of these people by their CPFs. After a rotation a person may have several; the newest change stays.
CREATE FUNCTION identify_lost_people(cpfs text[]) RETURNS void LANGUAGE sql AS $$
  WITH found AS (
    DELETE FROM unconfirmed_mandates u USING unnest(cpfs) cpf, unnest((with_subjects(ARRAY[cpf]))[2:]) subject
    WHERE (u.tipo, u.chave) = ('people', subject) RETURNING cpf, u.hash_sha256, u.changed_at
  )
  INSERT INTO unconfirmed_mandates AS u (tipo, chave, hash_sha256, changed_at)
  SELECT DISTINCT ON (cpf) 'people', cpf, hash_sha256, changed_at FROM found ORDER BY cpf, changed_at DESC
  ON CONFLICT (chave, tipo) DO UPDATE SET hash_sha256 = excluded.hash_sha256, changed_at = excluded.changed_at
    WHERE u.changed_at < excluded.changed_at
$$;

CREATE FUNCTION identify_stored_people() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF NOT EXISTS (SELECT FROM lost_subject_keys) THEN
    RETURN NULL;
  ELSIF TG_TABLE_NAME = 'pessoas_mandato' THEN
    PERFORM identify_lost_people(ARRAY(SELECT DISTINCT documento FROM stored));
  ELSE
    PERFORM identify_lost_people(ARRAY(SELECT chave FROM stored WHERE tipo = 'people'));
  END IF;
  RETURN NULL;
END $$;
-- Triggers fire in the order of their names, so `journal` finds the CPF and can release the record.
CREATE TRIGGER identify AFTER INSERT ON versoes_mandato REFERENCING NEW TABLE AS stored
  FOR EACH STATEMENT EXECUTE FUNCTION identify_stored_people();
CREATE TRIGGER identify AFTER INSERT ON pessoas_mandato REFERENCING NEW TABLE AS stored
  FOR EACH STATEMENT EXECUTE FUNCTION identify_stored_people();

CREATE FUNCTION forget_subject_keys() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  DELETE FROM lost_subject_keys
  WHERE NOT EXISTS (SELECT FROM unconfirmed_mandates WHERE tipo = 'people' AND length(chave) = 64);
  RETURN NULL;
END $$;
CREATE TRIGGER forget_keys AFTER DELETE ON unconfirmed_mandates
  FOR EACH STATEMENT EXECUTE FUNCTION forget_subject_keys();
