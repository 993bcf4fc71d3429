import type { Pool } from 'pg';
import { storedBodyFolder } from '../platform/messaging/sqs.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { cataloguedTables } from '../platform/privacy/catalogue.ts';
import { areasOnLegalHold, holdsOnOrderSql } from '../platform/privacy/holds.ts';
import { ordersWithRuleSql, retainedUntilSql } from '../platform/privacy/retention.ts';
import { mentionSql } from '../platform/privacy/search.ts';
import { recordAudit } from '../platform/security/audit.ts';
import { ObjectNotFoundError, readText, type Store } from '../platform/store/store.ts';
import { cpfPattern } from '../shared/cpf-mentions.ts';
import { deleteOrders } from './store/orders.ts';

/**
 * An order that mentions a person. `kept` says why and until when it must be retained, or is null if it can
 * be erased now.
 */
export type PersonsOrder = {
  orderId: string;
  areaId: string;
  createdAt: Date;
  kept: {
    ground: 'open' | 'legal_hold' | 'retention';
    until: Date | null;
    holds?: string[];
    /** Under a legal hold: the end of the retention period that keeps the order too. */
    retainedUntil?: Date;
  } | null;
};

/**
 * SQL for the orders that mention a CPF. It scans every table that the data catalogue links to an order,
 * including evidence. A slow scan is acceptable, because erasures are rare.
 */
const ordersSql = (cpf: string): string => {
  const selects = cataloguedTables().flatMap(({ table, order, erased }) => {
    const mentions = erased.map((column) => mentionSql(column, { cpf, aliases: [] }));
    return order ? [`SELECT ${order}::text COLLATE "C" FROM ${table} WHERE ${mentions.join(' OR ')}`] : [];
  });
  return `SELECT e.envelope_id, e.area_id, e.data_criacao, e.decidido_em, e.first_failure,
      ${retainedUntilSql()} AS retained_until, ARRAY(${holdsOnOrderSql('e')}) AS holds
    FROM ${ordersWithRuleSql}
    WHERE e.envelope_id = ANY (ARRAY(${selects.join(' UNION ')})) ORDER BY e.envelope_id`;
};

type OrderRow = {
  envelope_id: string;
  area_id: string;
  data_criacao: Date;
  decidido_em: Date | null;
  retained_until: Date | null;
  holds: string[];
  first_failure: string | null;
};

/**
 * Returns the orders that mention a person (CPF) anywhere. Decided orders are kept for the legal retention
 * period of their evidence (LGPD, Lei 13.709/2018, art. 16, I). Cancelled and abandoned ones can be erased at
 * once.
 */
export const ordersOfPerson = async (db: Pool, cpf: string, now: Date): Promise<PersonsOrder[]> => {
  const { rows } = await db.query<OrderRow>(ordersSql(cpf));
  return rows.map((row) => ({
    orderId: row.envelope_id,
    areaId: row.area_id,
    createdAt: row.data_criacao,
    kept: keptBy(row, now),
  }));
};

const keptWithoutHold = (row: OrderRow, now: Date): PersonsOrder['kept'] => {
  if (row.decidido_em === null) return { ground: 'open', until: null };
  if (row.retained_until !== null && row.retained_until <= now) return null;
  return row.first_failure === 'cancelada' || row.first_failure === 'abandoned'
    ? null
    : { ground: 'retention', until: row.retained_until };
};

const keptBy = (row: OrderRow, now: Date): PersonsOrder['kept'] => {
  const kept = keptWithoutHold(row, now);
  if (row.holds.length === 0) {
    return kept;
  }
  return {
    ground: 'legal_hold',
    until: null,
    holds: row.holds,
    ...(kept?.until && { retainedUntil: kept.until }),
  };
};

/**
 * The number of files that await deletion (`released`), and the number kept because another order or a
 * mandate also uses them (`shared`).
 */
export type OrderFiles = { readonly released: number; readonly shared: number };

const papersSql = `SELECT hash_sha256 AS sha256, hash_sha256 IS NOT DISTINCT FROM e.pedido->'contract'->>'sha256' AS is_contract
  FROM papeis_assinados JOIN envelopes e USING (envelope_id) WHERE envelope_id = ANY ($1)`;

/**
 * Counts the files that remain stored after a person's orders and mandate entries are deleted.
 * @param orders orders to treat as already deleted, for a dry run
 */
export const filesOfPerson = async (
  db: Pool,
  personIds: readonly string[],
  orders: readonly Pick<PersonsOrder, 'orderId'>[] = [],
): Promise<OrderFiles> => {
  const { rows } = await db.query<OrderFiles>(
    `SELECT count(*) FILTER (WHERE NOT is_shared)::int AS released,
       count(*) FILTER (WHERE is_shared AND NOT is_contract)::int AS shared
     FROM (${papersSql} UNION SELECT sha256, is_contract FROM released_files WHERE person_id = ANY ($2)) p, LATERAL (SELECT
       EXISTS (SELECT FROM papeis_assinados o WHERE o.hash_sha256 = p.sha256 AND o.envelope_id <> ALL ($1))
         OR EXISTS (SELECT FROM documentos_mandato d WHERE d.hash_sha256 = p.sha256) AS is_shared) f`,
    [orders.map(({ orderId }) => orderId), personIds],
  );
  return rows[0] ?? { released: 0, shared: 0 };
};

/**
 * Records that these orders' files concern the person being erased. Deleting an order links its files only to
 * its participants and signers, not to other people whom it mentions.
 */
export const rememberFiles = async (
  db: Pool,
  personId: string,
  orders: readonly Pick<PersonsOrder, 'orderId'>[],
): Promise<void> => {
  await db.query(
    `INSERT INTO released_files (sha256, is_contract, person_id) SELECT *, $2::text FROM (${papersSql}) p ON CONFLICT DO NOTHING`,
    [orders.map(({ orderId }) => orderId), personId],
  );
};

/**
 * Deletes orders with their parties, people, evidence, messages, e-mails and stored review answers. The audit
 * trail stays, because it identifies people only by opaque ids.
 */
export const eraseOrders = async (
  db: Pool,
  orders: readonly Pick<PersonsOrder, 'orderId' | 'areaId'>[],
  { by, at, reference }: { by: string; at: Date; reference: string },
): Promise<void> => {
  if (orders.length === 0) return;
  const keys = orders.map(({ orderId }) => orderId);
  await transaction(db, async (tx) => {
    await tx.query('DELETE FROM mensagens WHERE envelope_id = ANY ($1)', [keys]);
    await tx.query(
      'DELETE FROM emails WHERE email_id IN (SELECT notificacao_id FROM notificacoes WHERE envelope_id = ANY ($1))',
      [keys],
    );
    await tx.query('DELETE FROM chaves_idempotencia WHERE local_http = ANY ($1)', [
      keys.map((key) => `/v1/orders/${key}`),
    ]);
    await deleteOrders(tx, keys);
    for (const { orderId: resource, areaId } of orders)
      await recordAudit(tx, { at, by, action: 'order.erase', resource, areaId, detail: { reference } });
  });
};

/**
 * Deletes messages that mention a person and have outlived their order, such as undelivered ones. Skips areas
 * under a legal hold.
 */
export const eraseOrphanedMessages = async (db: Pool, cpf: string, until: Date): Promise<void> => {
  await db.query(
    `WITH orphaned AS MATERIALIZED (
       SELECT mensagem_id, corpo FROM mensagens m
       WHERE tipo LIKE 'envelope.%' AND area_id <> ALL ($1) AND data_criacao <= $2
         AND NOT EXISTS (SELECT FROM envelopes e WHERE e.envelope_id = m.envelope_id))
     DELETE FROM mensagens WHERE mensagem_id IN (SELECT mensagem_id FROM orphaned WHERE ${mentionSql('corpo', { cpf, aliases: [] })})`,
    [await areasOnLegalHold(db), until],
  );
};

/**
 * Deletes orphaned message bodies that mention a person from the object store. They are found by content,
 * because they can outlive their rows. Returns the prefix under which a versioned bucket may still hold old
 * versions.
 */
export const eraseStoredMessages = async (db: Pool, store: Store, cpf: string): Promise<string> => {
  const held = new Set(await areasOnLegalHold(db));
  for (const key of await Array.fromAsync(store.list(storedBodyFolder), (object) => object.key)) {
    const body = await readText(store, key).catch((error: unknown) => {
      // A bucket lifecycle rule removed the object after it was listed.
      if (error instanceof ObjectNotFoundError) return '';
      throw error;
    });
    if (!new RegExp(cpfPattern(cpf)).test(body)) continue;
    const { orderKey, areaId } = JSON.parse(body) as { orderKey?: string; areaId: string };
    const { rowCount } = await db.query('SELECT FROM envelopes WHERE envelope_id = $1', [orderKey]);
    if (rowCount === 0 && !held.has(areaId)) await store.remove(key);
  }
  return storedBodyFolder;
};
