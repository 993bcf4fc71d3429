-- The simulator's model. Every run builds it from nothing, and gives the application its grants back.
CREATE SCHEMA simulacao;

CREATE TABLE simulacao.grupo (
  codigo text PRIMARY KEY,
  segmento text NOT NULL,
  prazo_meses integer NOT NULL,
  indice text NOT NULL,
  vagas integer NOT NULL CHECK (vagas >= 0)
);
COMMENT ON TABLE simulacao.grupo IS 'A group that has something to sell.';

CREATE TABLE simulacao.oferta (
  grupo text REFERENCES simulacao.grupo,
  id_bem integer,
  bem text NOT NULL,
  credito_centavos bigint NOT NULL,
  fundo_comum_centavos bigint NOT NULL,
  taxa_centavos bigint NOT NULL,
  reserva_centavos bigint NOT NULL,
  parcela_centavos bigint GENERATED ALWAYS AS (fundo_comum_centavos + taxa_centavos + reserva_centavos) STORED,
  PRIMARY KEY (grupo, id_bem)
);
COMMENT ON TABLE simulacao.oferta IS 'A good on sale in a group, with the parts of its monthly instalment before insurance.';

INSERT INTO simulacao.grupo
SELECT DISTINCT grupo, segmento, prazo, indice, vagas FROM consorcio.vtabelavenda;

-- Fees are percentages of the credit, so reais times a percentage gives centavos.
INSERT INTO simulacao.oferta
SELECT g.codigo, b.idbem, b.descricao,
  round(p.credito * 100),
  round(p.credito * 100 / g.prazo),
  round(p.credito * g.taxaadministracao / g.prazo),
  round(p.credito * g.fundoreserva / g.prazo)
FROM consorcio.plano p
JOIN consorcio.grupo g ON g.codigo = p.grupo
JOIN consorcio.bem b USING (idbem);
