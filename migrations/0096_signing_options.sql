-- compatible
-- A restore must not bring back an order's earlier deadline.
CREATE FUNCTION journal_extension() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  VALUES ('desk.extended', jsonb_build_object('order', NEW.envelope_id, 'deadline', NEW.detalhe->'deadline'));
  RETURN NULL;
END $$;
CREATE TRIGGER journal_extension AFTER INSERT ON eventos_envelope
  FOR EACH ROW WHEN (NEW.tipo_evento = 'extended') EXECUTE FUNCTION journal_extension();

-- An order with a signature that awaits a proposed change has a scheduled recheck. The end of a proposal makes it due.
CREATE FUNCTION recheck_awaiting_orders() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  UPDATE reconferencias SET tentar_em = now(), marcada_em = clock_timestamp() WHERE envelope_id IN (
    SELECT envelope_id FROM reconferencias r JOIN envelopes e USING (envelope_id)
    WHERE e.parametros ? 'awaitPendingChanges' AND e.decidido_em IS NOT NULL FOR UPDATE OF r SKIP LOCKED);
  RETURN NULL;
END $$;
CREATE TRIGGER recheck_awaiting_orders AFTER UPDATE OF situacao ON alteracoes_mandato
  FOR EACH ROW WHEN (OLD.situacao = 'pending' AND NEW.situacao <> 'pending') EXECUTE FUNCTION recheck_awaiting_orders();

-- Release 0.6.0 would ignore an undecided order's own deadline, and count a signature that must wait.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_6_signing AFTER INSERT ON envelopes INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.parametros ?| '{signingDeadline,awaitPendingChanges}') EXECUTE FUNCTION forbid_rollback_before(85);

CREATE FUNCTION has_signing_options(records text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT records ~ '"(maxSigningDeadlineDays|awaitPendingChanges)":'
$$;
CREATE CONSTRAINT TRIGGER forbid_rollback_0_6_signing AFTER INSERT ON versoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.tipo = 'areas' AND has_signing_options(NEW.conteudo)) EXECUTE FUNCTION forbid_rollback_before(85);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_6_signing AFTER INSERT OR UPDATE OF registros ON alteracoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.situacao = 'pending' AND has_signing_options(NEW.registros))
  EXECUTE FUNCTION forbid_rollback_before(85);
