-- compatible
-- The orders that await signatures, so that the backlog is counted without reading every order.
CREATE INDEX envelopes_a_assinar ON envelopes (area_id, envelope_id)
  WHERE status_envelope = 'concluido' AND desfecho_assinatura IS NULL;
