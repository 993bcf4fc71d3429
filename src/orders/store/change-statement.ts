import { deliveryRows, planDeliveriesSql, type Subscribers } from '../../platform/messaging/outbox.ts';
import { type Db, preparing } from '../../platform/postgres/pool.ts';
import { version } from '../../platform/version.ts';
import type { OrderChange } from '../judge/change.ts';
import type { OrderState } from '../lifecycle/states.ts';
import { historyTable, listedPeopleSql, nextDecisionSql } from './decisions.ts';
import { insertEvidenceSql } from './evidence.ts';
import { countEnabled, partyRows, personRows } from './outcome.ts';
import { signatureColumns } from './signatures.ts';

// One statement writes the changes of many orders. It first updates the rows of `envelopes` that are still as expected.
// Every other part joins those (`changed`), so an order's change is written whole or not at all. `n` is the change's
// index in the batch.

const outcomeInTable: Partial<Record<OrderState, string>> = {
  signed: 'assinada',
  withdrawn: 'retirada',
  expired: 'expirada',
};

const headRow = ({ order, expected, updated, effects, decision }: OrderChange, n: number) => ({
  n,
  key: order.orderKey,
  ...expected,
  at: updated?.at,
  author: updated?.author,
  hasEvent: effects !== undefined,
  outcome: outcomeInTable[order.orderState],
  hold: order.hold,
  contradictedAt: order.contradictedAt,
  lapsesAt: order.lapsesAt,
  endedAt: effects?.ending?.at,
  deadline: effects?.deadline,
  failure: effects?.failure,
  keepsParties: effects?.heldParties === undefined,
  heldParties: effects?.heldParties,
  people: decision && countEnabled(decision.parties),
  release: decision && version,
});

// The planner expects 100 rows from JSON, and would scan a small table whole. An array of keys leads it to the index.
const among = (rows: string): string => `ANY (ARRAY(SELECT key FROM ${rows}))`;

const isExpectedSql = `e.envelope_id = t.key AND e.envelope_id = ${among('head')}
  AND (t.revision IS NULL OR (e.conferencias = t.revision AND (e.desfecho_em IS NOT NULL) = t."hasEnded"))`;

// A hold caused by an upgrade stops the signing clock: the order has no deadline, and the hold keeps the time that is left.
const secondsLeftSql = `CASE WHEN t.hold ? 'isFromUpgrade' THEN coalesce((suspensao->>'secondsLeft')::numeric,
  CASE WHEN prazo_assinatura > t.at THEN extract(epoch FROM prazo_assinatura - t.at) END) END`;

const touchSql = `conferencias = conferencias + 1, data_atualizacao = coalesce(t.at, data_atualizacao),
  atualizado_por = coalesce(t.author, atualizado_por)`;

// There are two updates because assigning `desfecho_assinatura`, even unchanged, queues the order for the lake.
const headSql = `
  settings AS MATERIALIZED (
    SELECT set_config('lock_timeout', coalesce($1, current_setting('lock_timeout')), true)
  ), head AS MATERIALIZED (
    SELECT t.* FROM settings, json_to_recordset((SELECT $2::json)) AS t (n int, key text, revision int, "hasEnded" boolean,
      "mandateVersions" jsonb, at timestamptz, author text, "hasEvent" boolean, outcome text, hold jsonb,
      "contradictedAt" timestamptz, "lapsesAt" timestamptz, "endedAt" timestamptz, failure text, "keepsParties" boolean,
      "heldParties" json, deadline timestamptz, people int, release text)
    WHERE NOT EXISTS (SELECT FROM unnest(ARRAY(SELECT jsonb_object_keys(t."mandateVersions"))) AS cnpj
      WHERE (t."mandateVersions"->cnpj)::int < (SELECT versao FROM mandatos WHERE tipo = 'companies' AND chave = cnpj))
  ), with_event AS (
    UPDATE envelopes e SET ${touchSql},
      desfecho_assinatura = t.outcome, desfecho_em = coalesce(t."endedAt", desfecho_em),
      suspensao = t.hold || jsonb_strip_nulls(jsonb_build_object('secondsLeft', ${secondsLeftSql})),
      prazo_assinatura = CASE WHEN ${secondsLeftSql} IS NULL
        THEN coalesce(t.deadline, prazo_assinatura, t.at + make_interval(secs => (suspensao->>'secondsLeft')::float8)) END,
      contradita_em = t."contradictedAt", vence_em = t."lapsesAt",
      decisao_suspensa = CASE WHEN t."keepsParties" THEN decisao_suspensa ELSE t."heldParties" END,
      motivo_espera = CASE t.hold->>'reason' WHEN 'needs_review' THEN 'needs_review' END, parceiro_esperado = NULL,
      status_envelope = CASE WHEN t.failure IS NULL THEN status_envelope ELSE 'falha' END,
      motivo_falha = t.failure, decidido_em = coalesce(decidido_em, t.at),
      excluir_em = CASE WHEN t.failure IS NULL THEN excluir_em
        ELSE t.at + make_interval(days => (parametros->>'draftRetentionDays')::int) END,
      numero_participantes = coalesce(t.people, numero_participantes), versao_decisao = coalesce(t.release, versao_decisao)
    FROM head t WHERE t."hasEvent" AND ${isExpectedSql} RETURNING t.n, t.key, e.area_id
  ), without_event AS (
    UPDATE envelopes e SET ${touchSql}
    FROM head t WHERE NOT t."hasEvent" AND ${isExpectedSql} RETURNING t.n, t.key, e.area_id
  ), changed AS MATERIALIZED (
    SELECT * FROM with_event UNION ALL SELECT * FROM without_event
  )`;

/** One kind of rows of a change. `sql` reads them under the part's name, with `key`, `area_id` and `position` added. */
type Part = {
  rowsOf: (change: OrderChange, subscribers: Subscribers) => readonly object[];
  fields: string;
  sql: string;
};

const isSameSignatureSql = '(a.envelope_id, a.pessoa_id, a.assinada_em) = (s.key, s.person, s."signedAt")';

const parts: Record<string, Part> = {
  entries: {
    rowsOf: ({ entries }) => entries,
    fields:
      'type text, action text, detail jsonb, audited json, at timestamptz, author text, "requestId" text',
    sql: `timeline AS (
      INSERT INTO eventos_envelope (envelope_id, tipo_evento, data_evento, autor, detalhe)
      SELECT key, type, at, author, coalesce(detail, '{}') FROM entries ORDER BY position
    ), audit AS (
      INSERT INTO trilha_auditoria (quando, quem, acao, recurso, area_id, requisicao, detalhe)
      SELECT at, author, action, key, area_id, "requestId", coalesce(audited::text, '{}') FROM entries ORDER BY position
    )`,
  },

  messages: {
    rowsOf: ({ messages }) => messages,
    fields: 'id text, type text, body text, at timestamptz',
    sql: `outbox AS (
      INSERT INTO mensagens (mensagem_id, area_id, envelope_id, tipo, corpo, data_criacao)
      SELECT id, area_id, key, type, body, at FROM messages ORDER BY position
    )`,
  },

  deliveries: {
    rowsOf: ({ order: { orderKey, areaId, request }, messages }, subscribers) => {
      const address = { orderKey, areaId, callbackUrl: request.callbackUrl ?? null };
      return messages
        .flatMap(({ id }) => deliveryRows(subscribers, { ...address, messageId: id }))
        .map((delivery) => ({ delivery }));
    },
    fields: 'delivery jsonb',
    sql: planDeliveriesSql('deliveries'),
  },

  // A stored signature rarely changes. `EXISTS` then skips the update, whose plan may scan a table that was small.
  signatures: {
    rowsOf: ({ signatures }) => signatures,
    fields: `person text, document text, name text, "signedAt" timestamptz, "signedOn" date, "reportedAt" timestamptz,
      "receivedAt" timestamptz, recorder text, reference text, paper text, parties int[], rejection text, "isNew" boolean`,
    sql: `added AS (
      INSERT INTO assinaturas (envelope_id, ${Object.values(signatureColumns).join(', ')})
      SELECT key, "${Object.keys(signatureColumns).join('", "')}" FROM signatures WHERE "isNew"
    ), differing AS MATERIALIZED (
      SELECT * FROM signatures s WHERE (
        SELECT (a.motivo_recusa, a.nome, a.partes) IS DISTINCT FROM (s.rejection, s.name, s.parties)
        FROM assinaturas a WHERE ${isSameSignatureSql})
    ), judged AS (
      UPDATE assinaturas a SET motivo_recusa = s.rejection, nome = s.name, partes = s.parties FROM differing s
      WHERE EXISTS (SELECT FROM differing) AND ${isSameSignatureSql} AND a.envelope_id = ${among('differing')}
    )`,
  },

  // A statement can update a row only once, so with a new decision the part `parties` writes the checks.
  checks: {
    rowsOf: ({ checks, decision }) => (checks && !decision ? [{ results: checks }] : []),
    fields: 'results jsonb',
    sql: `checked AS (
      UPDATE partes p SET conferencia = c.results->p.parte FROM checks c
      WHERE p.envelope_id = c.key AND p.envelope_id = ${among('checks')}
    )`,
  },

  // The old decision goes to the history, so that its certificate can still be verified.
  parties: {
    rowsOf: ({ decision, checks }) =>
      decision
        ? partyRows(decision).map((row, party) => ({
            ...row,
            checked: checks?.[party],
            people: decision.parties[party]?.participants.map(({ id }) => id),
            enabled: decision.parties[party]?.participants
              .filter(({ enabled }) => enabled)
              .map(({ id }) => id),
          }))
        : [],
    fields: `parte int, nome text, combinacoes bigint, veredito text, motivo_falha text, entrada text, saida text,
      certificado text, checked jsonb, people text[], enabled text[]`,
    sql: `superseded AS (
      INSERT INTO ${historyTable}
      SELECT envelope_id, ${nextDecisionSql('p.envelope_id')}, parte, true, veredito, entrada, saida, certificado, ${listedPeopleSql}
      FROM partes p WHERE envelope_id = ${among('parties')}
    ), decided AS (
      UPDATE partes p SET (nome, combinacoes, veredito, motivo_falha, entrada, saida, certificado, conferencia)
        = (d.nome, d.combinacoes, d.veredito, d.motivo_falha, d.entrada, d.saida, d.certificado, d.checked)
      FROM parties d WHERE (p.envelope_id, p.parte) = (d.key, d.parte) AND p.envelope_id = ${among('parties')}
    ), departed AS (
      INSERT INTO former_signers (envelope_id, pessoa_id, parte, documento, nome)
      SELECT q.envelope_id, q.pessoa_id, q.parte, q.documento, q.nome
      FROM participantes q JOIN parties d ON (q.envelope_id, q.parte) = (d.key, d.parte)
      WHERE q.signatario AND q.pessoa_id <> ALL (d.enabled) AND q.envelope_id = ${among('parties')}
      ON CONFLICT DO NOTHING
    ), unlisted AS (
      DELETE FROM participantes q USING parties d
      WHERE (q.envelope_id, q.parte) = (d.key, d.parte) AND q.pessoa_id <> ALL (d.people) AND q.envelope_id = ${among('parties')}
    )`,
  },

  people: {
    rowsOf: ({ decision }) => (decision ? personRows(decision) : []),
    fields: `parte int, pessoa_id text, documento text, nome text, email text, telefone text, reservado boolean,
      habilitado boolean, signatario boolean, reservation_texts jsonb`,
    sql: `listed AS (
      INSERT INTO participantes AS q (envelope_id, parte, pessoa_id, documento, nome, email, telefone, reservado, habilitado, signatario,
        reservation_texts)
      SELECT key, parte, pessoa_id, documento, nome, email, telefone, reservado, habilitado, signatario, reservation_texts FROM people
      ON CONFLICT (envelope_id, parte, pessoa_id) DO UPDATE
        SET (nome, email, telefone, reservado, habilitado, signatario, reservation_texts)
        = (excluded.nome, excluded.email, excluded.telefone, excluded.reservado, excluded.habilitado, excluded.signatario,
          excluded.reservation_texts)
        WHERE q IS DISTINCT FROM excluded
    )`,
  },

  // Releases the limits per period of all but the `charged`, and queues the orders that are on hold for those limits.
  // Participants without a usage row count too: an order decided before a limit was added uses it without a row.
  endings: {
    rowsOf: ({ effects }) => (effects?.ending ? [effects.ending] : []),
    fields: 'charged text[]',
    sql: `released AS (
      DELETE FROM usos_de_limite u USING endings x
      WHERE u.envelope_id = x.key AND u.pessoa_id <> ALL (x.charged) AND u.envelope_id = ${among('endings')} RETURNING u.pessoa_id
    ), unblocked AS (
      INSERT INTO reconferencias (envelope_id, mudou)
      SELECT envelope_id, true FROM envelopes
      WHERE suspensao IS NOT NULL AND NOT envelope_id = ${among('endings')} AND suspensao->'overLimit' ?| ARRAY(
        SELECT pessoa_id FROM released
        UNION SELECT pessoa_id FROM participantes q JOIN endings x ON q.envelope_id = x.key
          WHERE q.pessoa_id <> ALL (x.charged) AND q.envelope_id = ${among('endings')})
      ON CONFLICT (envelope_id) DO UPDATE SET mudou = true, marcada_em = excluded.marcada_em, tentar_em = excluded.tentar_em
    )`,
  },

  evidence: {
    rowsOf: ({ evidence = [] }) => evidence,
    fields: 'partner text, query text, "receivedAt" timestamptz, sha256 text, raw text, address text',
    sql: `kept AS (${insertEvidenceSql('SELECT key, partner, query, "receivedAt", sha256, raw, address FROM evidence')})`,
  },

  // A later change of powers has replaced `marcada_em`, so its recheck stays queued.
  finished: {
    rowsOf: ({ queued }) => (queued?.outcome === 'finished' && queued.markedAt ? [queued] : []),
    fields: '"markedAt" timestamptz',
    sql: `dequeued AS (
      DELETE FROM reconferencias r USING finished f
      WHERE (r.envelope_id, r.marcada_em) = (f.key, f."markedAt") AND r.envelope_id = ${among('finished')}
    )`,
  },
};

/** Runs the statement, with only the parts that have rows. Returns for each change whether it was written. */
export const runChangeStatement = async (
  subscribers: Subscribers,
  db: Db,
  changes: readonly OrderChange[],
  lockTimeout: string | null,
): Promise<boolean[]> => {
  const values = [lockTimeout, JSON.stringify(changes.map(headRow))];
  const clauses = [headSql];

  for (const [name, { rowsOf, fields, sql }] of Object.entries(parts)) {
    const rows = changes.flatMap((change, n) =>
      rowsOf(change, subscribers).map((row, position) => ({ ...row, n, position })),
    );
    if (rows.length === 0) continue;

    values.push(JSON.stringify(rows));
    clauses.push(
      `${name} AS MATERIALIZED (SELECT c.key, c.area_id, r.* FROM changed c
         JOIN json_to_recordset((SELECT $${values.length}::json)) AS r (n int, position int, ${fields}) USING (n))`,
      sql,
    );
  }

  const { rows } = await preparing(db).query<{ n: number }>(
    `WITH ${clauses.join(', ')} SELECT n FROM changed`,
    values,
  );
  const written = new Set(rows.map(({ n }) => n));
  return changes.map((_, n) => written.has(n));
};
