-- compatible
-- One view gives every reader the state of an order.

ALTER TABLE envelopes
  -- When to announce that the decision of an open order is outdated. Null: there is nothing to announce.
  ADD COLUMN vence_em timestamptz,
  -- The latest release that made the order's decision, or would have made the same one. Null: 0.4.0 or earlier.
  ADD COLUMN versao_decisao text;

UPDATE envelopes e SET vence_em = p.stable_until
FROM (
  SELECT envelope_id, min((saida::json->>'stableUntil')::timestamptz) AS stable_until
  FROM envelopes JOIN partes USING (envelope_id)
  WHERE status_envelope = 'concluido' AND desfecho_assinatura IS NULL AND suspensao IS NULL
  GROUP BY envelope_id
) p
WHERE p.envelope_id = e.envelope_id AND p.stable_until > now();

CREATE INDEX envelopes_a_vencer ON envelopes (vence_em) WHERE vence_em IS NOT NULL;
CREATE INDEX envelopes_por_atualizacao ON envelopes (data_atualizacao);
CREATE INDEX envelopes_suspensos ON envelopes (envelope_id) WHERE suspensao IS NOT NULL;
CREATE INDEX envelopes_contraditos ON envelopes (envelope_id) WHERE contradita_em IS NOT NULL;

ALTER TABLE ordens_por_dia ADD COLUMN suspensas bigint NOT NULL DEFAULT 0;

-- The columns of `envelopes`, and what they mean. The view has no join, so PostgreSQL computes only the columns that a
-- query names, uses the table's indexes for `is_undecided`, `is_open` and `is_signed`, and can lock rows through it.
CREATE VIEW order_states AS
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
          ELSE 'awaiting_signatures' END
      END AS signing_state,
      -- When the passage of time alone can first change a party's decision.
      (SELECT min((p.saida::json->>'stableUntil')::timestamptz) FROM partes p WHERE p.envelope_id = e.envelope_id) AS stable_until,
      -- When a change of powers reached the order, if no worker has processed it yet.
      (SELECT r.marcada_em FROM reconferencias r WHERE r.envelope_id = e.envelope_id AND r.mudou) AS changed_at
    FROM envelopes e
  ) stored
) e;
