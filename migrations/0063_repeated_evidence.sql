-- compatible
-- An order no longer stores an unchanged response again.

-- The later times at which the same response was received.
ALTER TABLE evidencias ADD COLUMN repetida_em timestamptz[];

CREATE VIEW evidence_receipts AS
SELECT envelope_id, parceiro, consulta, hash_sha256, corpo, endereco, r.recebida_em
FROM evidencias e, unnest(e.recebida_em || e.repetida_em) AS r (recebida_em);
