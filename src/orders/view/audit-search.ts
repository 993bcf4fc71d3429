import type { z } from 'zod';
import type { Db } from '../../platform/postgres/pool.ts';
import { auditTextSql, joinDetail } from '../../platform/security/audit-texts.ts';
import type { auditSchema } from './desk-schema.ts';
import { readSearchTerms } from './search.ts';

export type AuditPage = z.output<typeof auditSchema>;

export type AuditSearch = {
  areas: readonly string[] | null;
  from: Date;
  to: Date;
  /**
   * Search text: a person's name or user id, an action prefix, an order key, a contract id, a company's name
   * or CNPJ, or another resource.
   */
  text?: string | undefined;
  /** Ids of a person and of the records that name them. Entries about any of them are found, besides those for `text`. */
  resources?: readonly string[] | undefined;
  /** Only entries with these actions. */
  actions?: readonly string[] | undefined;
  after?: string | undefined;
  limit: number;
};

/** SQL for the CNPJ of change `p`, and the name that it proposes, if it concerns a single company. */
const changed = {
  cnpj: `CASE WHEN cardinality(p.chaves) = 1 THEN substring(p.chaves[1] FROM '^companies (.+)') END`,
  name: `CASE WHEN cardinality(p.chaves) = 1 AND p.chaves[1] LIKE 'companies %' THEN p.registros::json->0->'content'->>'name' END`,
};

/** SQL for the CNPJs of the companies with the name `$8` or the CNPJ prefix `$9`. */
const wantedCompanies = `SELECT cnpj COLLATE "C" AS cnpj FROM empresas WHERE palavras @@ $8::tsquery OR cnpj >= $9 AND cnpj < $9 || '~'
  UNION SELECT chave FROM mandatos WHERE tipo = 'companies' AND (palavras @@ $8::tsquery OR chave >= $9 AND chave < $9 || '~')
  UNION SELECT $9 WHERE length($9) = 14`;

/** SQL that is true if entry `a` is about a wanted company, one of its orders, or a change to its record. */
const isAboutCompany = `a.recurso COLLATE "C" IN (SELECT cnpj FROM procuradas)
  OR EXISTS (SELECT FROM procuradas) AND (SELECT requisitante_id FROM envelopes WHERE envelope_id = a.recurso COLLATE "C")
    COLLATE "C" IN (SELECT cnpj FROM procuradas)
  OR starts_with(a.recurso, 'chg_') AND (
    SELECT p.chaves && ARRAY(SELECT 'companies ' || cnpj COLLATE "default" FROM procuradas) OR name_words(${changed.name}) @@ $8::tsquery
    FROM alteracoes_mandato p WHERE p.alteracao_id = a.recurso COLLATE "C")`;

/** SQL for the orders and companies of the people whose full name is `$6`. */
const namedPersonsRecords = `
  SELECT envelope_id COLLATE "default" FROM participantes WHERE name_words(nome) @@ $8::tsquery AND lower(nome) = lower($6)
  UNION SELECT chave COLLATE "default" FROM pessoas_mandato
  WHERE palavras @@ $8::tsquery AND tipo = 'companies' AND lower(nome) = lower($6)`;

/**
 * Searches the audit trail, newest first. To keep writes cheap, the trail is indexed only by sequence and by
 * day, so a search scans the days in its range.
 */
export const searchAudit = async (
  db: Db,
  { areas, from, to, text, resources, actions, after, limit }: AuditSearch,
): Promise<AuditPage> => {
  const [transaction = null, sequence = null] = after?.split('-') ?? [];
  const { words, cnpj } = readSearchTerms(text ?? '');
  const { rows } = await db.query<{
    quando: Date;
    quem: string;
    nome: string | null;
    acao: string;
    recurso: string;
    area_id: string | null;
    contrato_id: string | null;
    empresa: string | null;
    cnpj: string | null;
    ordem: string | null;
    requisicao: string | null;
    detalhe: string;
    texto: string | null;
    selada: boolean;
    cursor: string;
  }>(
    `WITH selo AS (SELECT transacao_fim, sequencia_fim FROM selos_auditoria ORDER BY lote DESC LIMIT 1),
       procuradas AS (${wantedCompanies})
     SELECT t.*, ${auditTextSql('t')} AS texto, u.nome, o.envelope_id AS ordem, o.contrato_id, k.cnpj,
       coalesce(c.nome, m.nome, ${changed.name}) AS empresa, t.transacao || '-' || t.sequencia AS cursor,
       coalesce((t.transacao, t.sequencia) <= (SELECT transacao_fim, sequencia_fim FROM selo), false) AS selada
     FROM (
       SELECT * FROM trilha_auditoria a
       WHERE quando >= $1 AND quando < $2 AND ($3::text[] IS NULL OR area_id = ANY ($3))
         AND ($4::bigint IS NULL OR (transacao, sequencia) < ($4, $5::bigint))
         AND ($11::text[] IS NULL OR acao = ANY ($11))
         AND ($6::text IS NULL AND $10::text[] IS NULL OR recurso = ANY ($10)
           OR $10 IS NOT NULL AND strpos(detalhe, '"pes_') > 0 AND substring(detalhe FROM 'pes_[0-9a-f]{20}') = ANY ($10)
           OR recurso IN (${namedPersonsRecords})
           OR recurso = $6 OR starts_with(acao, lower($6)) OR quem = $6
           OR quem IN (SELECT usuario_id FROM usuarios_portal WHERE strpos(lower(nome), lower($6)) > 0 OR name_words(nome) @@ $8::tsquery)
           OR recurso IN (SELECT envelope_id COLLATE "default" FROM envelopes WHERE contrato_id = $6)
           OR ${isAboutCompany})
       ORDER BY transacao DESC, sequencia DESC LIMIT $7
     ) t
       LEFT JOIN usuarios_portal u ON u.usuario_id = t.quem
       LEFT JOIN envelopes o ON o.envelope_id = t.recurso COLLATE "C"
       LEFT JOIN alteracoes_mandato p ON p.alteracao_id = t.recurso COLLATE "C"
       CROSS JOIN LATERAL (SELECT coalesce(o.requisitante_id COLLATE "C", ${changed.cnpj}, t.recurso) AS cnpj) k
       LEFT JOIN empresas c ON c.cnpj = k.cnpj
       LEFT JOIN mandatos m ON m.tipo = 'companies' AND m.chave = k.cnpj
     ORDER BY t.transacao DESC, t.sequencia DESC`,
    [from, to, areas, transaction, sequence, text ?? null, limit + 1, words, cnpj, resources, actions],
  );
  const { rows: seals } = await db.query<{ selado_em: Date }>(
    'SELECT selado_em FROM selos_auditoria ORDER BY lote DESC LIMIT 1',
  );
  const page = rows.slice(0, limit);
  return {
    items: page.map((row) => ({
      at: row.quando.toISOString(),
      by: row.quem,
      name: row.nome,
      action: row.acao,
      resource: row.recurso,
      areaId: row.area_id,
      order: row.ordem === null ? null : { contractId: row.contrato_id, company: row.empresa },
      company: row.cnpj && row.empresa ? { cnpj: row.cnpj, name: row.empresa } : null,
      requestId: row.requisicao,
      detail: joinDetail(row.detalhe, row.texto),
      sealed: row.selada,
    })),
    next: rows.length > limit ? (page.at(-1)?.cursor ?? null) : null,
    partial: areas !== null,
    sealedAt: seals[0]?.selado_em.toISOString() ?? null,
  };
};
