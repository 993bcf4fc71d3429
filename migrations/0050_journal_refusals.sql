-- compatible
-- More acts that a restore must not undo, or must list as lost (docs/operations/recovery.md).

CREATE FUNCTION journal_rejected_change() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body) VALUES ('desk.change-rejected', jsonb_build_object('id', NEW.alteracao_id));
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER UPDATE OF situacao ON alteracoes_mandato
  FOR EACH ROW WHEN (OLD.situacao = 'pending' AND NEW.situacao = 'rejected') EXECUTE FUNCTION journal_rejected_change();

-- A kept answer stops applying when a newer one to the same question says otherwise.
CREATE FUNCTION journal_replaced_answers() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  SELECT 'desk.answer-replaced', jsonb_build_object('id', r.resposta_id, 'area', r.area_id, 'by', NEW.resposta_id)
  FROM respostas_revisao r
  WHERE (r.parte, r.area_id, r.poder) = (NEW.parte, NEW.area_id, NEW.poder)
    AND r.valida_ate > NEW.revisada_em AND r.revogada_em IS NULL AND r.revisao_id <> NEW.revisao_id
    AND jsonb_build_array(r.acerto->'about', r.acerto->'person', r.acerto->'group')
      = jsonb_build_array(NEW.acerto->'about', NEW.acerto->'person', NEW.acerto->'group')
    AND jsonb_build_array(r.acerto->'outcome', r.acerto->'alternatives', r.acerto->'cpf')
      <> jsonb_build_array(NEW.acerto->'outcome', NEW.acerto->'alternatives', NEW.acerto->'cpf');
  RETURN NULL;
END $$;
CREATE TRIGGER journal_replaced AFTER INSERT ON respostas_revisao
  FOR EACH ROW WHEN (NEW.valida_ate IS NOT NULL) EXECUTE FUNCTION journal_replaced_answers();

CREATE OR REPLACE FUNCTION journal_ended_access() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  VALUES ('desk.access-ended', jsonb_build_object('id', NEW.acesso_id, 'table', NEW.tabela, 'state', NEW.situacao));
  RETURN NULL;
END $$;
CREATE TRIGGER journal_refused AFTER UPDATE OF situacao ON acessos_dados
  FOR EACH ROW WHEN (OLD.situacao = 'pedido' AND NEW.situacao = 'recusado') EXECUTE FUNCTION journal_ended_access();

-- When the subscription was made or last renewed.
ALTER TABLE mandate_subscriptions ADD COLUMN subscribed_at timestamptz NOT NULL DEFAULT now();

-- Names a subscription in the journal without its subscriber or address.
CREATE FUNCTION subscription_hash(s mandate_subscriptions) RETURNS text LANGUAGE sql STABLE AS $$
  SELECT encode(sha256(convert_to(jsonb_build_array(s.client_id, s.subject, s.email)::text, 'UTF8')), 'hex')
$$;

CREATE FUNCTION journal_ended_subscription() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body) VALUES ('desk.unsubscribed', jsonb_build_object('hash', subscription_hash(OLD)));
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER DELETE ON mandate_subscriptions FOR EACH ROW EXECUTE FUNCTION journal_ended_subscription();
CREATE TRIGGER journal_address AFTER UPDATE OF email ON mandate_subscriptions
  FOR EACH ROW WHEN (OLD.email <> NEW.email) EXECUTE FUNCTION journal_ended_subscription();

CREATE FUNCTION journal_ended_silence() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  VALUES ('desk.silence-ended', jsonb_build_object('id', NEW.silence_id, 'endsAt', NEW.ends_at));
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER UPDATE OF ends_at ON alert_silences
  FOR EACH ROW WHEN (NEW.ends_at < OLD.ends_at) EXECUTE FUNCTION journal_ended_silence();

-- An order's files and signatures cannot be restored from the journal, but the area must learn that they are lost.
CREATE FUNCTION journal_paper() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  VALUES ('desk.paper', jsonb_build_object('order', NEW.envelope_id, 'sha256', NEW.hash_sha256));
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER INSERT ON papeis_assinados FOR EACH ROW EXECUTE FUNCTION journal_paper();

CREATE FUNCTION journal_signature() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  VALUES ('desk.signature', jsonb_build_object('order', NEW.envelope_id, 'person', NEW.pessoa_id, 'signedAt', NEW.assinada_em));
  RETURN NULL;
END $$;
CREATE TRIGGER journal AFTER INSERT ON assinaturas FOR EACH ROW EXECUTE FUNCTION journal_signature();
