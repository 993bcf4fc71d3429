-- compatible

-- When a caller last asked to resend the delivery.
ALTER TABLE entregas ADD COLUMN reenviada_em timestamptz;

-- Deliveries to the webhook of a message's area. They are not in `entregas`, because release 0.4 would take an unknown
-- channel there for an SQS queue.
CREATE TABLE entregas_area (
  LIKE entregas INCLUDING DEFAULTS INCLUDING INDEXES,
  FOREIGN KEY (mensagem_id) REFERENCES mensagens ON DELETE CASCADE,
  CHECK (canal = 'area'),
  CHECK (status_entrega IN ('pendente', 'entregue', 'morta'))
);

CREATE VIEW todas_entregas AS TABLE entregas UNION ALL TABLE entregas_area;

CREATE INDEX mensagens_por_ordem ON mensagens (envelope_id);
