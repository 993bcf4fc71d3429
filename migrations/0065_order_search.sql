-- compatible
-- Finds orders by a part of their contract id, and by the names of their people. It needs no extension, which the
-- role of an existing installation may be unable to create.

-- A contract id without separators and in upper case: GIRO20260418 for "Giro 2026/0418".
CREATE FUNCTION plain_contract(contract text) RETURNS text LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE
RETURN upper(regexp_replace(contract COLLATE "C", '[^0-9A-Za-z]+', '', 'g'));

-- The cost keeps the planner from computing it for every row in the hope of an early match.
CREATE FUNCTION contract_trigrams(contract text) RETURNS text[] LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE COST 10000
RETURN ARRAY(SELECT substr(plain, at, 3) FROM plain_contract(contract) AS plain, generate_series(1, length(plain) - 2) AS at);

-- The words of a name as `searchWords` gives them: in lower case and without accents.
CREATE FUNCTION name_words(name text) RETURNS tsvector LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE
RETURN to_tsvector('simple', regexp_replace(normalize(name, NFD), '[\u0300-\u036f./]', '', 'g'));

CREATE INDEX envelopes_por_trecho_do_contrato ON envelopes USING gin ((contract_trigrams(contrato_id) COLLATE "C"))
  WHERE contrato_id IS NOT NULL;
CREATE INDEX participantes_por_nome ON participantes USING gin (name_words(nome));
