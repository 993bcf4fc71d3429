-- What each order takes from the ceiling of its company's approvals of a fact. There is no foreign key, because a signed
-- order keeps its share after it is erased or deleted.
CREATE TABLE approval_uses (
  envelope_id text NOT NULL,
  company text COLLATE "C" NOT NULL,
  fact text NOT NULL,
  power text NOT NULL,
  -- Set only if the approval is for this contract.
  contract_id text,
  amount_cents bigint NOT NULL,
  used_at timestamptz NOT NULL,
  PRIMARY KEY (envelope_id, company, fact, power)
);
CREATE INDEX approval_uses_by_company ON approval_uses (company);

-- The uses of the orders that are open or signed. An input shows which approval it took, and whether a rule for the
-- order's amount needs it. The input of an archived order has left the database, so the mandate of that time shows both.
WITH live AS (
  SELECT e.envelope_id, e.valor_centavos, e.decidido_em, e.poder, p.parte, p.documento, p.entrada
  FROM order_states e JOIN partes p USING (envelope_id)
  WHERE (e.is_open OR e.is_signed OR e.signing_state = 'not_tracked') AND e.valor_centavos > 0 AND length(p.documento) = 14
), inputs AS MATERIALIZED (
  SELECT envelope_id, parte, documento, valor_centavos, entrada::jsonb AS input FROM live WHERE strpos(entrada, '-aprovacao-') > 0
), ceilings AS MATERIALIZED (
  SELECT DISTINCT chave, a->>'fact' AS fact, a->>'contract' AS contract
  FROM versoes_mandato, jsonb_array_elements(conteudo::jsonb->'approvals') a
  WHERE tipo = 'companies' AND strpos(conteudo, '"approvals"') > 0 AND a ? 'upTo'
), rested AS (
  SELECT envelope_id, parte, input->'act'->>'power' AS power, (input->>'at')::timestamptz AS used_at,
    substr(a->>'fact', length(prefix) + 1) AS fact,
    -- A prefix marks the approval of a company that represents the party.
    CASE WHEN prefix = '' THEN documento ELSE (
      SELECT q.documento FROM jsonb_array_elements(input->'rules') r
        JOIN participantes q ON (q.envelope_id, q.parte, q.pessoa_id) = (i.envelope_id, i.parte, r->>'for')
      WHERE starts_with(r->>'id', prefix) LIMIT 1) END AS company
  FROM inputs i, jsonb_array_elements(input->'context'->'approvals') a, coalesce(substring(a->>'id' FROM '^pj\d+:'), '') prefix
  WHERE a->>'holds' = 'true' AND a->>'maxCents' IS NOT NULL AND EXISTS (
    SELECT FROM jsonb_array_elements(input->'rules' || coalesce(input->'restrictions', '[]')) r
    WHERE (jsonb_path_query_array(r, 'lax $.**.needs[*]') || coalesce(r->'unless', '[]')) ? (a->>'fact')
      AND int8range((r->'band'->>'minCents')::bigint, (r->'band'->>'maxCents')::bigint) @> valor_centavos)
  UNION
  SELECT envelope_id, parte, poder, decidido_em, c.fact, documento
  FROM live l JOIN ceilings c ON left(c.chave, 8) = left(l.documento, 8),
    LATERAL (SELECT conteudo::jsonb AS content FROM versoes_mandato v
      WHERE v.tipo = 'companies' AND v.chave = c.chave AND v.vigente_desde <= l.decidido_em ORDER BY versao DESC LIMIT 1) v
  WHERE entrada IS NULL AND EXISTS (
    SELECT FROM jsonb_array_elements(content->'rules') r
    WHERE (jsonb_path_query_array(r, 'lax $.**.needs[*]') || coalesce(r->'unless', '[]')) ? c.fact
      AND r->'power' ?| ARRAY['*', poder]
      AND numrange((r->>'above')::numeric, (r->>'upTo')::numeric, '(]') @> valor_centavos / 100.0)
)
INSERT INTO approval_uses
SELECT envelope_id, owner.chave, r.fact, power, owner.contract, valor_centavos, used_at
FROM rested r JOIN envelopes USING (envelope_id),
  -- A branch takes its own approval before its head office's.
  LATERAL (SELECT chave, contract FROM ceilings c
    WHERE c.fact = r.fact AND (contract IS NULL OR contract = contrato_id)
      AND (chave = r.company OR starts_with(chave, left(r.company, 8) || '0001'))
    ORDER BY chave = r.company DESC, contract NULLS LAST LIMIT 1) owner
ON CONFLICT DO NOTHING;

CREATE FUNCTION journal_approval_uses() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO journal_entries (kind, body)
  SELECT 'desk.approval-uses', jsonb_build_object('orders', jsonb_object_agg(
    c.envelope_id, ARRAY(SELECT to_jsonb(u) FROM approval_uses u WHERE u.envelope_id = c.envelope_id)))
  FROM (SELECT DISTINCT envelope_id FROM changed) c HAVING count(*) > 0;
  RETURN NULL;
END $$;
CREATE TRIGGER journal_insert AFTER INSERT ON approval_uses REFERENCING NEW TABLE AS changed
  FOR EACH STATEMENT EXECUTE FUNCTION journal_approval_uses();
CREATE TRIGGER journal_update AFTER UPDATE ON approval_uses REFERENCING NEW TABLE AS changed
  FOR EACH STATEMENT EXECUTE FUNCTION journal_approval_uses();
CREATE TRIGGER journal_delete AFTER DELETE ON approval_uses REFERENCING OLD TABLE AS changed
  FOR EACH STATEMENT EXECUTE FUNCTION journal_approval_uses();

-- An order that ends unsigned gives its share back.
CREATE FUNCTION release_approval_uses() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  DELETE FROM approval_uses WHERE envelope_id = NEW.envelope_id;
  RETURN NULL;
END $$;
CREATE TRIGGER release_approval_uses AFTER INSERT ON eventos_envelope
  FOR EACH ROW WHEN (NEW.tipo_evento IN ('withdrawn', 'not_signed', 'expired')) EXECUTE FUNCTION release_approval_uses();

-- The company's orders that await a review may fit in a share that comes back, so they are decided again.
CREATE FUNCTION recheck_after_approval_use() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO reconferencias (envelope_id, mudou)
  SELECT envelope_id, true FROM envelopes e
  WHERE motivo_espera IS NOT NULL AND envelope_id <> OLD.envelope_id AND EXISTS (
    SELECT FROM (SELECT documento FROM partes p WHERE p.envelope_id = e.envelope_id
      UNION ALL SELECT documento FROM participantes q WHERE q.envelope_id = e.envelope_id) involved
    WHERE left(documento, 8) = left(OLD.company, 8))
  ORDER BY envelope_id
  ON CONFLICT (envelope_id) DO UPDATE SET mudou = true, marcada_em = excluded.marcada_em, tentar_em = excluded.tentar_em;
  RETURN NULL;
END $$;
CREATE TRIGGER recheck_waiting_orders AFTER DELETE ON approval_uses FOR EACH ROW EXECUTE FUNCTION recheck_after_approval_use();

-- A signature of any order can await a pending change.
CREATE OR REPLACE FUNCTION recheck_awaiting_orders() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  UPDATE reconferencias SET tentar_em = now(), marcada_em = clock_timestamp() WHERE envelope_id IN (
    SELECT envelope_id FROM reconferencias r
    WHERE EXISTS (SELECT FROM assinaturas a WHERE a.envelope_id = r.envelope_id AND a.motivo_recusa = 'unconfirmed')
    FOR UPDATE SKIP LOCKED);
  RETURN NULL;
END $$;

-- Hashes of what an order could ask a reviewer when it began to wait, or after its last review.
CREATE TABLE review_subjects (
  envelope_id text PRIMARY KEY REFERENCES envelopes ON DELETE CASCADE,
  subjects text[] NOT NULL
);

-- Whether a product that a company's record names is in doubt depends on the areas' products.
CREATE FUNCTION analyse_named_products() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF EXISTS (
    SELECT FROM changed n LEFT JOIN versoes_mandato v ON (v.tipo, v.chave, v.versao) = (n.tipo, n.chave, n.versao - 1)
    WHERE n.tipo = 'areas' AND n.conteudo::json->>'product' IS DISTINCT FROM v.conteudo::json->>'product'
  ) THEN
    PERFORM request_mandate_analyses(ARRAY(
      SELECT chave FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
      WHERE tipo = 'companies' AND strpos(conteudo, '"products"') > 0));
  END IF;
  RETURN NULL;
END $$;
CREATE TRIGGER analyse_products AFTER INSERT ON versoes_mandato REFERENCING NEW TABLE AS changed
  FOR EACH STATEMENT EXECUTE FUNCTION analyse_named_products();
