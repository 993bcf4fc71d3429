import { cpfCandidatesPostgres, cpfsIn } from '../../shared/cpf-mentions.ts';
import { plainDocument } from '../../shared/written/document.ts';
import type { Db } from '../postgres/pool.ts';
import { cataloguedTables } from './catalogue.ts';
import type { OpenCode } from './person-codes.ts';

export const holdKinds = ['order', 'company', 'person', 'area', 'contract'] as const;
export type HoldKind = (typeof holdKinds)[number];

/** A legal hold in force. The hold on an area has the area's id as its own. */
export type Hold = {
  readonly id: string;
  readonly kind: HoldKind;
  /** An order's id, a CNPJ, a CPF, an area's id or a contract number. */
  readonly subject: string;
  readonly reason: string;
  readonly by: string;
  readonly since: Date;
  /** A hold on an area that release 0.5.0 or earlier may have placed. It also keeps `broadHoldScope`, until it is narrowed. */
  readonly isBroad: boolean;
  /**
   * For a contract: its orders in the desk, and those that the archive had when the hold was placed. Lake rows that name
   * one are held. The orders themselves are held by their contract number, whenever they arrive.
   */
  readonly orderIds?: readonly string[];
  /** For a person or a company: their ids in archived orders, besides the document. Absent until somebody states them. */
  readonly clientIds?: readonly string[];
};

/** Whether a hold is on a person or a company. */
export const isOnParty = ({ kind }: { readonly kind: HoldKind | undefined }): boolean =>
  kind === 'person' || kind === 'company';

type HoldRow = Omit<Hold, 'orderIds' | 'clientIds'> & {
  orderIds: string[] | null;
  clientIds: string[] | null;
};

export const broadHoldScope = 'all mandates, documents and free text, and all lake tables without an area';

/** Returns the holds in force, oldest first. */
export const readHolds = async (db: Db): Promise<Hold[]> => {
  const { rows } = await db.query<HoldRow>(
    `SELECT hold_id AS id, kind, subject, reason, placed_by AS by, placed_at AS since,
       hold_id IN (SELECT hold_id FROM broad_holds) AS "isBroad",
       CASE WHEN kind = 'contract' THEN ARRAY(
         SELECT envelope_id COLLATE "default" FROM envelopes WHERE contrato_id = h.subject
         UNION SELECT unnest(archived_orders) FROM legal_holds stored WHERE stored.hold_id = h.hold_id
         ORDER BY 1) END AS "orderIds",
       (SELECT client_ids FROM legal_holds stored WHERE stored.hold_id = h.hold_id) AS "clientIds"
     FROM active_holds h ORDER BY placed_at, hold_id`,
  );
  return rows.map(({ orderIds, clientIds, ...hold }) => ({
    ...hold,
    ...(orderIds && { orderIds }),
    ...(clientIds && { clientIds }),
  }));
};

/** The areas under a legal hold, none of whose data may be removed. */
export const areasOnLegalHold = async (db: Db): Promise<string[]> => {
  const { rows } = await db.query<{ areaId: string }>(
    'SELECT area_id AS "areaId" FROM archive_areas WHERE hold_reason IS NOT NULL ORDER BY area_id',
  );
  return rows.map(({ areaId }) => areaId);
};

/** The first eight characters of a CNPJ, which a company's branches share. */
const companyRoot = (cnpj: string): string => cnpj.slice(0, 8);

/** The holds in force, in the form in which lake rows are compared with them. */
export type RowHolds = {
  /** The id of a hold on the person who is being erased, which keeps every row. */
  readonly personHold?: string | undefined;
  /** The id of a broad hold, which also keeps the tables that belong to no area. */
  readonly broadHold?: string | undefined;
  readonly heldAreas: readonly string[];
  /** The ids of the other holds, by what each names: an order's id, a CPF, or a CNPJ's root followed by `/`. */
  readonly heldKeys?: Readonly<Record<string, string>>;
  /** The codes, such as customer numbers, of the people and companies under a legal hold. */
  readonly heldCodes?: readonly OpenCode[];
  /** The ids of the holds on people and companies, by each pseudonym or opaque id that the rows may have for them. */
  readonly heldPseudonyms?: Readonly<Record<string, string>> | undefined;
};

/** @param cpf the person who is being erased, if any */
export const rowHolds = (holds: readonly Hold[], cpf?: string) => {
  const keysOf = ({ kind, subject, orderIds }: Hold): readonly string[] =>
    orderIds ?? [kind === 'company' ? `${companyRoot(subject)}/` : subject];
  const others = holds.filter(
    ({ kind, subject }) => kind === 'contract' || (kind !== 'area' && subject !== cpf),
  );

  return {
    personHold: holds.find(({ kind, subject }) => kind === 'person' && subject === cpf)?.id,
    broadHold: holds.find(({ isBroad }) => isBroad)?.id,
    heldAreas: holds.filter(({ kind }) => kind === 'area').map(({ id }) => id),
    heldKeys: Object.fromEntries(others.flatMap((hold) => keysOf(hold).map((key) => [key, hold.id]))),
  } satisfies RowHolds;
};

/** SQL that selects the CPFs in the columns in which an erasure looks for the people of order `order`. */
const cpfsOfOrderSql = (order: string): string =>
  cataloguedTables()
    .filter((declared) => declared.order !== undefined)
    .map(
      ({ table, order: key, erased }) =>
        `SELECT candidate.cpf FROM ${table} part,
           LATERAL (${cpfCandidatesPostgres(`concat_ws('|', ${erased.map((column) => `part.${column}`)})`)}) candidate
         WHERE part.${key} = ${order}.envelope_id`,
    )
    .join(' UNION ALL ');

/**
 * SQL that selects the ids of the holds on the desk order aliased as `order`: on the order, its contract, its area, a
 * company that is a party to it, or a person whom it names anywhere. Its texts are read only while some person is held.
 *
 * Do not replace `IN` with `= ANY (ARRAY(…))`: over this view, PostgreSQL 18.4 computes the array for the first order
 * only, and reuses it for the others.
 */
export const holdsOnOrderSql = (order: string): string => `
  SELECT hold_id FROM active_holds WHERE (kind, key) IN (
    ('area', ${order}.area_id), ('order', ${order}.envelope_id), ('contract', ${order}.contrato_id))
  UNION ALL
  SELECT hold_id FROM active_holds WHERE kind = 'company' AND key IN (
    SELECT left(party, 8) FROM (
      SELECT ${order}.requisitante_id COLLATE "default" AS party
      UNION ALL SELECT jsonb_path_query(${order}.pedido, '$.guarantors[*].document') #>> '{}') parties
    WHERE length(party) = 14)
  UNION ALL
  SELECT hold_id FROM active_holds WHERE kind = 'person' AND EXISTS (SELECT FROM active_holds WHERE kind = 'person')
    AND key IN (SELECT DISTINCT cpf COLLATE "default" FROM (${cpfsOfOrderSql(order)}) named)`;

/** A SQL condition: a hold covers the order or the company whose id is in `column`. */
export const isHeldResourceSql = (column: string): string => `(
  EXISTS (SELECT FROM active_holds WHERE kind = 'company' AND length(${column}) = 14 AND key = left(${column}, 8))
  OR EXISTS (SELECT FROM envelopes named_order
    WHERE named_order.envelope_id = ${column} COLLATE "C" AND EXISTS (${holdsOnOrderSql('named_order')})))`;

/** An order outside the desk's tables. `text` returns all of its content. */
export type HoldableOrder = {
  readonly orderId: string;
  readonly areaId: string;
  readonly contractId: string | null;
  /** The ids of its requester and participants. */
  readonly clients: readonly string[];
  readonly text: () => string;
};

/** Returns the holds that cover an order, by the rule of `holdsOnOrderSql`. */
export const holdsOn = (
  holds: readonly Hold[],
  { orderId, areaId, contractId, clients, text }: HoldableOrder,
): Hold[] => {
  const documents = clients.map(plainDocument);
  const roots = documents.filter((document) => document.length === 14).map(companyRoot);
  const people = holds.some(({ kind }) => kind === 'person') ? [...clients, ...cpfsIn(text())] : [];

  const covers: Record<HoldKind, (subject: string) => boolean> = {
    area: (subject) => subject === areaId,
    order: (subject) => subject === orderId,
    contract: (subject) => subject === contractId,
    company: (subject) => roots.includes(companyRoot(subject)),
    person: (subject) => people.includes(subject),
  };
  return holds.filter(({ kind, subject }) => covers[kind](subject));
};
