-- compatible
-- The work list of mandates. Its rows are derived from the records by a worker, and hold no personal data: an entry is
-- named by its position in the company's current version.

-- What ends or waits at each company. `ref` is a position in the list that `kind` names, or a document's hash.
-- `loses_quorum` is NULL if the analysis could not tell.
CREATE TABLE mandate_work_items (
  list         text NOT NULL,
  day          date NOT NULL,
  cnpj         text COLLATE "C" NOT NULL,
  kind         text COLLATE "C" NOT NULL,
  ref          text COLLATE "C" NOT NULL,
  loses_quorum boolean,
  PRIMARY KEY (list, day, cnpj, kind, ref)
);
CREATE INDEX mandate_work_items_by_company ON mandate_work_items (cnpj);

-- Companies whose items are incomplete from `due` on. `token` changes with each request, so that the result of an
-- analysis that read older records is discarded.
CREATE TABLE mandate_analyses (
  cnpj  text COLLATE "C" PRIMARY KEY,
  due   date NOT NULL DEFAULT '-infinity',
  token uuid NOT NULL DEFAULT gen_random_uuid()
);
CREATE INDEX mandate_analyses_by_due ON mandate_analyses (due, cnpj);

CREATE FUNCTION request_mandate_analyses(companies text[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO mandate_analyses (cnpj) SELECT DISTINCT c FROM unnest(companies) c WHERE length(c) = 14 ORDER BY 1
  ON CONFLICT (cnpj) DO UPDATE SET due = excluded.due, token = excluded.token;
  DELETE FROM mandate_work_items WHERE cnpj = ANY (companies);
END $$;

-- A record reaches the companies that it represents, directly or through others, and a head office its branches.
CREATE FUNCTION analyse_changed_mandates() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  PERFORM request_mandate_analyses(ARRAY(
    WITH RECURSIVE reached (document) AS (
      SELECT chave FROM changed WHERE tipo IN ('companies', 'people')
      UNION
      SELECT n.chave FROM reached r,
        LATERAL (SELECT
          CASE WHEN r.document LIKE '________0001__' THEN left(r.document, 8) || '000000' ELSE r.document END AS low,
          CASE WHEN r.document LIKE '________0001__' THEN left(r.document, 8) || 'ZZZZZZ' ELSE r.document END AS high) b,
        LATERAL (
          SELECT chave FROM pessoas_mandato
          WHERE documento BETWEEN b.low AND b.high AND length(documento) = length(r.document)
          UNION ALL
          SELECT chave FROM mandatos WHERE tipo = 'companies' AND chave BETWEEN b.low AND b.high
          OFFSET 0) n
    )
    SELECT document FROM reached));
  RETURN NULL;
END $$;
CREATE TRIGGER analyse_stored AFTER INSERT ON versoes_mandato REFERENCING NEW TABLE AS changed
  FOR EACH STATEMENT EXECUTE FUNCTION analyse_changed_mandates();
-- An erasure rewrites versions in place.
CREATE TRIGGER analyse_rewritten AFTER UPDATE ON versoes_mandato REFERENCING NEW TABLE AS changed
  FOR EACH STATEMENT EXECUTE FUNCTION analyse_changed_mandates();
CREATE TRIGGER analyse_removed AFTER DELETE ON mandatos REFERENCING OLD TABLE AS changed
  FOR EACH STATEMENT EXECUTE FUNCTION analyse_changed_mandates();

CREATE FUNCTION analyse_sent_document() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  PERFORM request_mandate_analyses(ARRAY[coalesce(NEW.parte, OLD.parte)]);
  RETURN NULL;
END $$;
CREATE TRIGGER analyse_sent AFTER INSERT OR UPDATE ON documentos_mandato
  FOR EACH ROW WHEN (NEW.pelo_cliente) EXECUTE FUNCTION analyse_sent_document();
CREATE TRIGGER analyse_removed AFTER DELETE ON documentos_mandato
  FOR EACH ROW WHEN (OLD.pelo_cliente) EXECUTE FUNCTION analyse_sent_document();

INSERT INTO mandate_analyses (cnpj)
SELECT chave FROM mandatos WHERE tipo = 'companies'
UNION SELECT parte FROM documentos_mandato WHERE pelo_cliente AND length(parte) = 14;

CREATE INDEX respostas_revisao_por_validade ON respostas_revisao (valida_ate)
  WHERE valida_ate IS NOT NULL AND revogada_em IS NULL;

-- Who gets the work list by e-mail. `rights` are those of the subscriber's token; `sent_for` is the last Monday served.
CREATE TABLE mandate_subscriptions (
  client_id text NOT NULL,
  subject   text NOT NULL,
  email     text NOT NULL,
  days      integer NOT NULL,
  rights    jsonb NOT NULL,
  sent_for  date NOT NULL,
  until     date NOT NULL,
  PRIMARY KEY (client_id, subject)
);
