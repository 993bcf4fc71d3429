import { type Db, prepared, type Tx } from '../../platform/postgres/pool.ts';
import type { PersonIds } from '../../platform/privacy/person-ids.ts';
import type { OrderFacts } from '../decide/facts.ts';
import type { Charge } from '../decide/limit-charges.ts';
import { type LimitUse, limitedCompanies, limitsOf, withDelegators } from '../decide/period-limits.ts';
import { hasSignaturesSql } from './signing.ts';

const powersSql = 'coalesce(poderes, array_remove(ARRAY[poder, outro_poder], NULL))';

const localSql = (instant: string): string => `(${instant} AT TIME ZONE 'America/Sao_Paulo')`;

const periodStartSql = (period: string, instant: string): string =>
  period === 'half_year'
    ? `(extract(year FROM ${localSql(instant)}), extract(month FROM ${localSql(instant)}) > 6)`
    : `date_trunc('${period}', ${localSql(instant)})`;

const periods = ['day', 'week', 'month', 'quarter', 'half_year', 'year'];

/** Sums what is charged to the period of `$2`. A decision also counts any later charge, because clocks differ. */
const chargedSql = (period: string): string =>
  `coalesce(sum(valor_centavos) FILTER (WHERE ${periodStartSql(period, 'em')} = ${periodStartSql(period, '$2::timestamptz')}
     OR ($4::timestamptz IS NULL AND em > $2)), 0)::float8 AS ${period}`;

/**
 * Sums what was signed in the period of `$4`, if the charges miss some of it because they lie in a later period. `$7` and
 * `$8` are the `em` and `asked_at` of the signature being judged. One that an earlier period's reservation covered is left out.
 */
const signedSql = (period: string): string => {
  const start = (instant: string): string => periodStartSql(period, `${instant}::timestamptz`);
  const isChargedThen = (chargedAt: string): string => `${start(chargedAt)} = ${start('$4')}`;
  const isMissed = (chargedAt: string, askedAt: string): string =>
    `(${start(chargedAt)} > ${start('$4')} AND (${start(askedAt)} < ${start('$4')}) IS NOT TRUE)`;

  const isSignedThen = `${start('signed_at')} = ${start('$4')}`;
  const isAnyMissed = `bool_or(bool_or(${isSignedThen} AND ${isMissed('em', 'asked_at')})) OVER (PARTITION BY empresa, pessoa_id)`;
  const total = `sum(valor_centavos) FILTER (WHERE ${isSignedThen} AND (${isChargedThen('em')} OR ${isMissed('em', 'asked_at')}))`;

  return `coalesce(CASE WHEN ${isMissed('$7', '$8')} OR (${isChargedThen('$7')} AND ${isAnyMissed}) THEN ${total} END, 0)::float8`;
};

// When a person signed an order, and which replaced decision asked them at that time. A paper counts from the start of its
// day. A delegator takes the first signature of a signed order.
const signatureSql = `SELECT signed_at, (
    SELECT max(at) FROM outras_decisoes d, LATERAL (SELECT (d.entrada::json->>'at')::timestamptz AS at) decided
    WHERE d.envelope_id = a.envelope_id AND a.pessoa_id = ANY (d.signatarios) AND at <= signed_at) AS asked_at
  FROM assinaturas a,
    LATERAL (SELECT coalesce(assinada_no_dia::timestamp AT TIME ZONE 'America/Sao_Paulo', assinada_em) AS signed_at) signed
  WHERE a.envelope_id = uso.envelope_id AND a.motivo_recusa IS NULL AND (a.pessoa_id = uso.pessoa_id OR ended_at IS NOT NULL)
  ORDER BY a.pessoa_id = uso.pessoa_id DESC, signed_at LIMIT 1`;

const longestPeriodStartSql = (instant: string): string =>
  `least(date_trunc('year', ${instant}::timestamptz, 'America/Sao_Paulo'), date_trunc('week', ${instant}::timestamptz, 'America/Sao_Paulo'))`;

// `signedSql` is zero unless something is charged to a later day than the signature's. That is rare, and the sum is costly.
const nextDaySql = `((date_trunc('day', ${localSql('$4::timestamptz')}) + interval '1 day') AT TIME ZONE 'America/Sao_Paulo')`;
const hasLaterChargeSql = `($7::timestamptz >= ${nextDaySql} OR EXISTS (SELECT FROM uso WHERE em >= ${nextDaySql}))`;

// Which usage comes before a signature made at `$4`. For a signed order, that of the orders that were completed
// earlier. For an open one, also earlier reservations: before its own, or before the signature if it has none.
const comesFirstSql = `CASE
  WHEN $4::timestamptz IS NULL THEN true
  WHEN own.is_signed THEN ended_at <= greatest($4, own.decidido_em) AND (ended_at, uso.envelope_id) < (own.desfecho_em, $3)
  ELSE em <= $2 OR ended_at <= $4 OR (em <= $4 AND NOT EXISTS (SELECT FROM usos_de_limite r
    WHERE r.envelope_id = $3 AND r.empresa = uso.empresa AND r.pessoa_id = uso.pessoa_id)) END`;

// An order decided before a limit was added has no usage row, so its usage is derived from its signers. Among
// such orders that are still open, older ones have first claim on the limit.
const usesSql = prepared(
  'limits.usage',
  `WITH anterior AS (
     SELECT e.envelope_id, l.empresa, l.pessoa_id, array_agg(DISTINCT a.poder) AS poderes,
       e.plataforma_id AS canal, e.parametros->>'product' AS produto, e.valor_centavos, e.decidido_em AS em,
       min(e.desfecho_em) AS ended_at
     FROM json_to_recordset($5::json) AS l (empresa text, pessoa_id text, documento text)
       JOIN participantes q ON q.documento = l.documento AND q.habilitado
       JOIN order_states e USING (envelope_id) JOIN partes p USING (envelope_id, parte),
       LATERAL (SELECT coalesce(p.entrada::json->'act'->>'power', e.poder) AS poder) a
     WHERE (e.is_open OR e.is_signed OR e.signing_state = 'not_tracked')
       AND e.decidido_em >= date_trunc('year', $2::timestamptz, 'America/Sao_Paulo') - interval '7 days'
       AND ($3::text IS NULL OR e.envelope_id < $3
         OR (e.envelope_id > $3 AND e.desfecho_em <= coalesce($4::timestamptz, 'infinity')))
       AND CASE WHEN length(q.documento) = 14 THEN true
         WHEN NOT e.is_signed THEN q.signatario
         ELSE EXISTS (SELECT FROM assinaturas a
           WHERE a.envelope_id = e.envelope_id AND a.pessoa_id = q.pessoa_id AND a.motivo_recusa IS NULL) END
       AND (left(p.documento, 8) = left(l.empresa, 8) OR EXISTS (SELECT FROM participantes h
         WHERE h.envelope_id = e.envelope_id AND h.parte = p.parte AND h.documento = l.empresa))
       -- Releases up to 0.3 charged the order's party even where the grant was a holding's.
       AND coalesce(
         (SELECT bool_and(u.empresa <> l.empresa) FROM usos_de_limite u
          WHERE u.envelope_id = e.envelope_id AND u.pessoa_id = l.pessoa_id),
         strpos(p.entrada, 'period_limit') = 0 OR NOT jsonb_path_exists(p.entrada::jsonb,
           'lax $.** ? ((@.id == $id || @.person == $id) && @.reservations[*].kind == "period_limit")',
           jsonb_build_object('id', l.pessoa_id)))
     GROUP BY e.envelope_id, e.plataforma_id, e.parametros->>'product', e.valor_centavos, e.decidido_em, l.empresa, l.pessoa_id
   ), uso AS NOT MATERIALIZED (
     SELECT empresa, pessoa_id, ${powersSql} AS poderes, canal, produto, valor_centavos, em, envelope_id,
       (SELECT desfecho_em FROM envelopes e WHERE e.envelope_id = u.envelope_id AND $4::timestamptz IS NOT NULL) AS ended_at
     FROM usos_de_limite u WHERE empresa = ANY ($1) AND envelope_id IS DISTINCT FROM $3
     UNION ALL SELECT empresa, pessoa_id, poderes, canal, produto, valor_centavos, em, envelope_id, ended_at FROM anterior
     UNION ALL SELECT empresa, coalesce($6::jsonb->>pessoa_id, pessoa_id), ${powersSql}, canal, produto, valor_centavos, em,
       envelope_id, em FROM lost_limit_uses WHERE empresa = ANY ($1)
   )
   SELECT empresa AS company, pessoa_id AS person, poderes AS powers, canal AS channel, produto AS product,
     false AS "isBySignature", ${periods.map(chargedSql).join(', ')}
   FROM uso LEFT JOIN (SELECT is_signed, decidido_em, desfecho_em FROM order_states WHERE envelope_id = $3) own ON true
   WHERE ${comesFirstSql} AND em >= ${longestPeriodStartSql('$2')}
   GROUP BY empresa, pessoa_id, poderes, canal, produto
   UNION ALL SELECT empresa, pessoa_id, poderes, canal, produto, true, ${periods.map(signedSql).join(', ')}
   FROM uso, LATERAL (${signatureSql}) signature
   WHERE $7::timestamptz IS NOT NULL AND ${hasLaterChargeSql} AND em >= ${longestPeriodStartSql('$4')}
   GROUP BY empresa, pessoa_id, poderes, canal, produto`,
);

type UseQuery = {
  at: Date;
  idOf: PersonIds;
  orderKey?: string;
  signedAt?: Date;
  chargedAt?: Date | undefined;
  askedAt?: Date | undefined;
};

/**
 * Returns limit usage in the periods that contain `at`. Skips the query if no party has period limits.
 * @param orderKey the order being decided, which does not count against itself
 * @param signedAt counts only the usage that comes before a signature made then
 * @param chargedAt when that signature is charged. Adds what was signed in its period; see `signedSql`.
 * @param askedAt the last decision before that signature which asked its signer
 */
export const readUses = async (
  db: Db,
  facts: OrderFacts,
  { at, idOf, orderKey, signedAt, chargedAt, askedAt }: UseQuery,
): Promise<LimitUse[]> => {
  const users = limitsOf(facts).flatMap(({ company, person, groups }) => {
    const delegates = groups.flatMap(({ members }) => members.filter(({ source }) => source));
    return [person, ...delegates.map((member) => member.person)]
      .filter((document) => withDelegators([document], groups).has(person))
      .map((document) => ({ empresa: company, pessoa_id: idOf(person), documento: document }));
  });
  if (users.length === 0) return [];
  const given = [limitedCompanies(facts), at, orderKey ?? null, signedAt ?? null, JSON.stringify(users)];
  // An order lost in a database restore has usage rows but no participant rows. After the person id key is
  // rotated, its usage can be matched only by the person's earlier id.
  const currentIds = limitsOf(facts).flatMap(({ person }) =>
    (idOf.others?.(person) ?? []).map((other) => [other, idOf(person)]),
  );
  const values = [
    ...given,
    JSON.stringify(Object.fromEntries(currentIds)),
    chargedAt ?? null,
    askedAt ?? null,
  ];
  return (await db.query<LimitUse>(usesSql(values))).rows;
};

/**
 * Locks the limits of companies until the transaction ends. Orders that use them are therefore decided one at a time,
 * each seeing what earlier ones used. The locks are taken in one order, so that two orders cannot deadlock.
 */
export const lockLimits = async (tx: Tx, companies: readonly string[]): Promise<void> => {
  for (const company of [...new Set(companies)].sort())
    await tx.query("SELECT pg_advisory_xact_lock(hashtextextended('limits of ' || $1, 0))", [company]);
};

/**
 * Records an order's amount against period limits. A person who signs several acts, or for several parties, under one
 * company's grant of power is counted once.
 * @param existing what happens to a charge that the order already has for the same company and person
 */
export const insertCharges = async (
  tx: Tx,
  orderKey: string,
  charges: readonly Charge[],
  existing: 'keep' | 'replace',
): Promise<void> => {
  if (charges.length === 0) return;

  await tx.query(
    `INSERT INTO usos_de_limite (envelope_id, empresa, pessoa_id, poder, outro_poder, poderes, canal, produto, valor_centavos, em)
     SELECT e.envelope_id, company, person, min(power), nullif(max(power), min(power)),
       CASE WHEN count(DISTINCT power) > 2 THEN array_agg(DISTINCT power) END, e.plataforma_id,
       e.parametros->>'product', e.valor_centavos, min(at)
     FROM envelopes e, json_to_recordset($2::json) AS u (company text, person text, power text, at timestamptz)
     WHERE e.envelope_id = $1 AND e.valor_centavos IS NOT NULL GROUP BY e.envelope_id, company, person
     ON CONFLICT (envelope_id, empresa, pessoa_id) DO UPDATE
       SET poder = excluded.poder, outro_poder = excluded.outro_poder, poderes = excluded.poderes, em = excluded.em WHERE $3`,
    [orderKey, JSON.stringify(charges), existing === 'replace'],
  );
};

/** SQL that queues a recheck of `orders` (a key and an instant), the earliest first. They stay signable meanwhile. */
const queueSql = (orders: string): string => `
  INSERT INTO reconferencias (envelope_id, posicao)
  SELECT envelope_id, row_number() OVER (ORDER BY min(em)) FROM (${orders}) o WHERE envelope_id <> $1 GROUP BY envelope_id
  ON CONFLICT (envelope_id) DO UPDATE SET marcada_em = excluded.marcada_em, tentar_em = excluded.tentar_em`;

/** Queues the orders that share a limit with a signed order and come after it: open ones, and those signed since. */
export const recheckDisplaced = async (tx: Tx, orderKey: string): Promise<void> => {
  await tx.query(
    queueSql(`SELECT u.envelope_id, u.em
      FROM usos_de_limite own JOIN usos_de_limite u USING (empresa, pessoa_id) JOIN order_states e ON e.envelope_id = u.envelope_id
      WHERE own.envelope_id = $1 AND u.em > own.em - interval '1 year'
        AND (e.is_open OR (e.is_signed AND e.desfecho_em >= (SELECT desfecho_em FROM envelopes WHERE envelope_id = $1)))`),
    [orderKey],
  );
};

/** Releases what an open order reserved for these people, and queues the held or partly signed orders that gain room. */
export const releaseReservations = async (
  tx: Tx,
  orderKey: string,
  people: readonly string[],
): Promise<void> => {
  await tx.query(
    `WITH released AS (
       DELETE FROM usos_de_limite WHERE envelope_id = $1 AND pessoa_id = ANY ($2) RETURNING empresa, pessoa_id
     ) ${queueSql(`
       SELECT envelope_id, em FROM released JOIN usos_de_limite USING (empresa, pessoa_id) JOIN order_states e USING (envelope_id)
       WHERE is_open AND ${hasSignaturesSql}
       UNION ALL SELECT envelope_id, decidido_em FROM envelopes WHERE suspensao IS NOT NULL AND suspensao->'overLimit' ?| $2`)}`,
    [orderKey, people],
  );
};

/** Sets the usage of these orders after a restore. `rows` is a JSON array of whole rows, from the recovery journal. */
export const replaceUses = async (tx: Tx, keys: readonly string[], rows: string): Promise<void> => {
  await tx.query(
    `DELETE FROM usos_de_limite u USING order_states e
         WHERE u.envelope_id = ANY ($1) AND e.envelope_id = u.envelope_id AND signing_state <> 'awaiting_signatures'`,
    [keys],
  );
  await tx.query(
    `INSERT INTO usos_de_limite SELECT u.* FROM jsonb_populate_recordset(NULL::usos_de_limite, $1) u
           JOIN order_states USING (envelope_id)
         WHERE decidido_em IS NOT NULL AND recorded_state NOT IN ('withdrawn', 'expired')
         ON CONFLICT DO NOTHING`,
    [rows],
  );
  await tx.query('DELETE FROM lost_limit_uses WHERE envelope_id = ANY ($1)', [keys]);
  await tx.query(
    `INSERT INTO lost_limit_uses SELECT * FROM jsonb_populate_recordset(NULL::lost_limit_uses, $1) u
         WHERE NOT EXISTS (SELECT FROM envelopes e WHERE e.envelope_id = u.envelope_id) ON CONFLICT DO NOTHING`,
    [rows],
  );
};
