-- compatible
-- An area's orders can end at the quorum (`tracksSignatures: false`), and a death can have a day (`diedOn`).

ALTER TABLE envelopes DROP CONSTRAINT envelopes_desfecho_assinatura_check,
  ADD CONSTRAINT envelopes_desfecho_assinatura_check
    CHECK (desfecho_assinatura IN ('assinada', 'retirada', 'expirada', 'nao_acompanhada')) NOT VALID;

-- If the statement that stores decisions assigned `desfecho_assinatura`, every order would be queued for the lake twice.
CREATE FUNCTION end_at_quorum() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.desfecho_assinatura := 'nao_acompanhada';
  NEW.desfecho_em := NEW.decidido_em;
  RETURN NEW;
END $$;
CREATE TRIGGER end_at_quorum BEFORE UPDATE OF coro_completo ON envelopes
  FOR EACH ROW WHEN (NEW.coro_completo AND OLD.decidido_em IS NULL AND NEW.parametros->>'tracksSignatures' = 'false')
  EXECUTE FUNCTION end_at_quorum();

-- Only `not_tracked` is new.
CREATE OR REPLACE VIEW order_states AS
SELECT *,
  -- Unlike `recorded_state` and `recorded_hold`, these two treat an unprocessed change as a hold.
  CASE WHEN is_open AND changed_at IS NOT NULL THEN 'on_hold' ELSE recorded_state END AS state,
  CASE WHEN is_open AND changed_at IS NOT NULL THEN
    coalesce(suspensao, jsonb_build_object('since', changed_at, 'verdict', 'quorum', 'failureReason', NULL, 'questions', '[]'::jsonb))
      || '{"reason": "changed"}'
    ELSE suspensao
  END AS hold,
  decisao_suspensa AS held_parties,
  CASE
    WHEN suspensao IS NOT NULL THEN suspensao->>'verdict'
    WHEN coro_completo THEN 'quorum'
    WHEN NOT coro_completo THEN 'no_quorum'
    WHEN motivo_espera IS NOT NULL OR motivo_falha = 'undetermined' THEN 'undetermined'
  END AS verdict,
  coalesce(suspensao->>'failureReason', motivo_falha) AS failure_reason,
  motivo_espera AS wait_reason,
  contradita_em AS contradicted_at,
  -- Why the order ended without being signed.
  CASE desfecho_assinatura
    WHEN 'expirada' THEN 'deadline'
    WHEN 'retirada' THEN coalesce(
      (SELECT v.detalhe->>'cause' FROM eventos_envelope v WHERE v.envelope_id = e.envelope_id AND v.tipo_evento = 'withdrawn' LIMIT 1),
      'not_signed')
    ELSE motivo_falha
  END AS end_cause,
  -- The outcome of the first decision, and the signing state, in the terms of reports and the lake.
  status_envelope AS first_status,
  coro_completo AS first_quorum,
  motivo_falha AS first_failure,
  CASE WHEN status_envelope = 'concluido' THEN coalesce(desfecho_assinatura, 'aguardando_assinaturas') END AS situacao_assinatura
FROM (
  SELECT *,
    CASE
      WHEN is_undecided THEN CASE motivo_espera WHEN 'needs_review' THEN 'needs_review' ELSE 'deciding' END
      WHEN motivo_falha = 'cancelada' THEN 'cancelled'
      WHEN motivo_falha IN ('undetermined', 'abandoned') THEN 'timed_out'
      WHEN status_envelope = 'falha' THEN 'refused'
      WHEN NOT is_open THEN signing_state
      WHEN suspensao IS NOT NULL THEN 'on_hold'
      WHEN stable_until <= now() THEN 'outdated'
      ELSE 'awaiting_signatures'
    END AS recorded_state,
    suspensao AS recorded_hold
  FROM (
    SELECT e.*,
      status_envelope IN ('rascunho', 'em_processamento') AS is_undecided,
      -- The order awaits signatures, although it may be outdated or on hold.
      status_envelope = 'concluido' AND desfecho_assinatura IS NULL AS is_open,
      desfecho_assinatura IS NOT NULL AND desfecho_assinatura = 'assinada' AS is_signed,
      CASE WHEN status_envelope = 'concluido' THEN
        CASE desfecho_assinatura WHEN 'assinada' THEN 'signed' WHEN 'retirada' THEN 'withdrawn' WHEN 'expirada' THEN 'expired'
          WHEN 'nao_acompanhada' THEN 'not_tracked' ELSE 'awaiting_signatures' END
      END AS signing_state,
      -- When the passage of time alone can first change a party's decision.
      (SELECT min((p.saida::json->>'stableUntil')::timestamptz) FROM partes p WHERE p.envelope_id = e.envelope_id) AS stable_until,
      -- When a change of powers reached the order, if no worker has processed it yet.
      (SELECT r.marcada_em FROM reconferencias r WHERE r.envelope_id = e.envelope_id AND r.mudou) AS changed_at
    FROM envelopes e
  ) stored
) e;

-- Release 0.8.0 knows neither the state nor the two fields.
CREATE CONSTRAINT TRIGGER forbid_rollback_0_8_untracked AFTER INSERT ON envelopes INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.parametros ? 'tracksSignatures') EXECUTE FUNCTION forbid_rollback_before(109);

CREATE FUNCTION has_fields_after_0_8(records text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT records ~ '"tracksSignatures":(true|false)|"diedOn":"[0-9]'
$$;
CREATE CONSTRAINT TRIGGER forbid_rollback_0_8_mandates AFTER INSERT ON versoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.tipo IN ('areas', 'people') AND has_fields_after_0_8(NEW.conteudo))
  EXECUTE FUNCTION forbid_rollback_before(109);
CREATE CONSTRAINT TRIGGER forbid_rollback_0_8_mandates AFTER INSERT OR UPDATE OF registros ON alteracoes_mandato INITIALLY DEFERRED
  FOR EACH ROW WHEN (NEW.situacao = 'pending' AND has_fields_after_0_8(NEW.registros))
  EXECUTE FUNCTION forbid_rollback_before(109);
