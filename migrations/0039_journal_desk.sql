-- compatible
-- The journal also records what the desk takes away (docs/operations/recovery.md). Entries have ids and hashes, and no free text.
-- Kinds that start with `desk.` expire with the backups.

CREATE FUNCTION journal_placed_orders() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  SELECT 'desk.placed', jsonb_build_object('orders', jsonb_object_agg(envelope_id, area_id)) FROM placed HAVING count(*) > 0;
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER INSERT ON envelopes REFERENCING NEW TABLE AS placed
  FOR EACH STATEMENT EXECUTE FUNCTION journal_placed_orders();

CREATE FUNCTION journal_ending() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  SELECT 'desk.ended', jsonb_build_object(
    'order', envelope_id, 'area', area_id, 'event', NEW.tipo_evento, 'cause', NEW.detalhe->>'cause',
    'endedAt', coalesce(desfecho_em, NEW.data_evento),
    'signatures', ARRAY(
      SELECT jsonb_build_object('person', pessoa_id, 'signedAt', assinada_em) FROM assinaturas a
      WHERE NEW.tipo_evento = 'signed' AND a.envelope_id = NEW.envelope_id AND motivo_recusa IS NULL))
  FROM envelopes WHERE envelope_id = NEW.envelope_id;
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER INSERT ON eventos_envelope
  FOR EACH ROW WHEN (NEW.tipo_evento IN ('signed', 'withdrawn', 'not_signed', 'expired', 'cancelled'))
  EXECUTE FUNCTION journal_ending();

-- The uses of limits by orders that a restore lost. They count like the others.
CREATE TABLE lost_limit_uses (LIKE usos_de_limite INCLUDING ALL);

-- All uses that each changed order has now.
CREATE FUNCTION journal_limit_uses() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  SELECT 'desk.uses', jsonb_build_object('orders', jsonb_object_agg(
    c.envelope_id, ARRAY(SELECT to_jsonb(u) FROM usos_de_limite u WHERE u.envelope_id = c.envelope_id)))
  FROM (SELECT DISTINCT envelope_id FROM changed) c HAVING count(*) > 0;
  RETURN NULL;
END $$;
CREATE TRIGGER journal_insert AFTER INSERT ON usos_de_limite REFERENCING NEW TABLE AS changed
  FOR EACH STATEMENT EXECUTE FUNCTION journal_limit_uses();
CREATE TRIGGER journal_update AFTER UPDATE ON usos_de_limite REFERENCING NEW TABLE AS changed
  FOR EACH STATEMENT EXECUTE FUNCTION journal_limit_uses();
CREATE TRIGGER journal_delete AFTER DELETE ON usos_de_limite REFERENCING OLD TABLE AS changed
  FOR EACH STATEMENT EXECUTE FUNCTION journal_limit_uses();

-- Records whose latest change a restore undid. No order is decided from them until the row is deleted.
CREATE TABLE unconfirmed_mandates (
  tipo        text NOT NULL,
  chave       text COLLATE "C" NOT NULL,
  -- Of the lost version.
  hash_sha256 text NOT NULL,
  changed_at  timestamptz NOT NULL,
  PRIMARY KEY (chave, tipo)
);

-- A person's key is a CPF. It goes under `cpf`, which is replaced by a keyed hash before the entry leaves the database.
CREATE FUNCTION journal_mandates() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  -- A lost version that is entered again counts from its original time, so that a signature made meanwhile is judged by it.
  WITH entered AS (
    DELETE FROM unconfirmed_mandates u USING stored s JOIN mandatos m USING (tipo, chave)
    WHERE (u.tipo, u.chave, u.hash_sha256) = (m.tipo, m.chave, m.hash_sha256)
    RETURNING s.tipo, s.chave, s.versao, u.changed_at
  )
  UPDATE versoes_mandato v SET vigente_desde = least(v.vigente_desde, greatest(e.changed_at, (
    SELECT max(vigente_desde) FROM versoes_mandato o WHERE (o.tipo, o.chave) = (e.tipo, e.chave) AND o.versao < e.versao)))
  FROM entered e WHERE (v.tipo, v.chave, v.versao) = (e.tipo, e.chave, e.versao);

  INSERT INTO journal_entries (kind, body)
  SELECT 'desk.mandates', jsonb_build_object('records', jsonb_agg(record))
  FROM (
    SELECT row_number() OVER () / 1000 AS part, jsonb_build_object(
      'kind', tipo, CASE tipo WHEN 'people' THEN 'cpf' ELSE 'key' END, chave, 'sha256', m.hash_sha256) AS record
    FROM stored JOIN mandatos m USING (tipo, chave)
    -- Otherwise a second restore would take this change for the one that is missing.
    WHERE NOT EXISTS (SELECT FROM unconfirmed_mandates u WHERE (u.tipo, u.chave) = (m.tipo, m.chave))
  ) numbered GROUP BY part;
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER INSERT ON versoes_mandato REFERENCING NEW TABLE AS stored
  FOR EACH STATEMENT EXECUTE FUNCTION journal_mandates();

CREATE FUNCTION journal_revoked_approval() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  VALUES ('desk.revoked', jsonb_build_object('id', NEW.resposta_id, 'area', NEW.area_id, 'revokedAt', NEW.revogada_em));
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER UPDATE OF revogada_em ON respostas_revisao
  FOR EACH ROW WHEN (OLD.revogada_em IS NULL AND NEW.revogada_em IS NOT NULL) EXECUTE FUNCTION journal_revoked_approval();

CREATE FUNCTION journal_champion() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  SELECT 'model.champion', jsonb_build_object('model', model, 'number', number, 'versionId', version_id, 'area', area_id)
  FROM model_versions WHERE model = NEW.model AND number = NEW.number;
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER INSERT ON model_roles
  FOR EACH ROW WHEN (NEW.role = 'champion') EXECUTE FUNCTION journal_champion();

CREATE FUNCTION journal_cut_off() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  VALUES ('model.cut-off', jsonb_build_object('model', NEW.model, 'cutOff', NEW.cut_off, 'declared', NEW.declared,
    'area', (SELECT area_id FROM model_versions WHERE model = NEW.model ORDER BY number DESC LIMIT 1)));
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER INSERT ON model_cut_offs FOR EACH ROW EXECUTE FUNCTION journal_cut_off();

-- The newest segment is read several times a second, and the oldest ones expire.
CREATE INDEX journal_segments_by_time ON journal_segments (created_at);
CREATE INDEX journal_checkpoints ON journal_segments (created_at) WHERE checkpoint;
