import { planFiles, type RewriteDeps, type Table } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { type Hold, holdsOn, readHolds } from '../../platform/privacy/holds.ts';
import { readDocument } from '../../shared/written/document.ts';
import { instantOf } from '../items/instant.ts';
import { type Item, textOf } from '../items/item.ts';
import { bareId, possibleDocuments } from '../items/party-ids.ts';
import { itemOf } from '../items/row-codec.ts';
import { currentFirst } from '../table/current-version.ts';
import { planOrders } from '../table/lookup-index.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { rowsOfFile } from '../table/reader.ts';
import { anonymousId, hasRemains } from './anonymise.ts';
import { isClient } from './client-id.ts';
import { holdsClient, openPossibleHolds } from './held-clients.ts';
import { namesIn } from './names.ts';
import { type Identifier, identifiersOf, type Mention, openFinder } from './pii-scan.ts';
import { isAbandoned } from './retention.ts';
import { openSubjectIds, type SubjectIds } from './subject-ids.ts';

/** The subject of an erasure: a client, as requester or participant, or specific orders. */
export type Subject = { readonly clientId: string } | { readonly orderIds: readonly string[] };

export type FoundOrder = {
  readonly orderId: string;
  readonly areaId: string;
  readonly role: 'requester' | 'participant' | 'named' | 'mentioned';
  readonly createdAt: Date;
  readonly updatedAt: Date;
  readonly isAbandoned?: boolean;
  readonly hash: string;
  /** Path of the data file that contains the order. */
  readonly path: string;
};

/** What tells an order from another table's order with the same id. */
export type OrderIdentity = {
  readonly orderId: string;
  readonly createdAt: Date | undefined;
  readonly requester: string | undefined;
};

/** Another client's order that mentions the person. */
export type MentionedOrder = FoundOrder & { readonly mentions: readonly Mention[] };

const idSets = new WeakMap<Subject, ReadonlySet<string>>();

/** Looks the id up in a set, because removing expired orders names thousands of them. */
const isNamed = (subject: { readonly orderIds: readonly string[] }, orderId: string): boolean => {
  const ids = idSets.get(subject) ?? new Set(subject.orderIds);
  idSets.set(subject, ids);
  return ids.has(orderId);
};

/** The legal holds that cover an archived order. */
export const holdsOnRow = (holds: readonly Hold[], row: ArchivedRow): Hold[] => {
  const parties = [row.cliente_requisitante_id, ...(row.cliente_participante_id ?? [])];
  const direct = holdsOn(holds, {
    orderId: row.ordem_id,
    areaId: row.area_id,
    contractId: row.contrato_id,
    clients: parties.flatMap((id) => [id, ...possibleDocuments(id)]),
    text: () => Object.values(row).join('\n'),
  });

  return holds.filter((hold) => direct.includes(hold) || holdsClient(hold, parties));
};

/** The time from which an archived order's retention period counts. */
export const updatedAtOf = (row: ArchivedRow, item: Item): Date =>
  instantOf(textOf(item.data_atualizacao) ?? '') ?? row.arquivado_em;

export const roleOf = (row: ArchivedRow, subject: Subject): 'requester' | 'participant' | 'named' | null => {
  if ('orderIds' in subject) return isNamed(subject, row.ordem_id) ? 'named' : null;
  if (isClient(row.cliente_requisitante_id, subject.clientId)) return 'requester';
  return row.cliente_participante_id?.some((id) => isClient(id, subject.clientId)) ? 'participant' : null;
};

const foundOrder = (row: ArchivedRow, item: Item, role: FoundOrder['role'], path: string): FoundOrder => ({
  orderId: row.ordem_id,
  areaId: row.area_id,
  role,
  createdAt: row.data_criacao,
  updatedAt: updatedAtOf(row, item),
  ...(isAbandoned(item) && { isAbandoned: true }),
  hash: row.hash_versao,
  path,
});

/**
 * The orders in which earlier erasures replaced a mention or a participant. One of the `anonymised` that still has a
 * receipt came that way from its source.
 */
const ordersChangedEarlier = async (db: Db, anonymised: readonly string[]): Promise<ReadonlySet<string>> => {
  const { rows } = await db.query<{ id: string }>(
    `SELECT DISTINCT m->>'orderId' AS id FROM archive_erasures, jsonb_array_elements(mentions) m WHERE m->>'outcome' = 'replaced'
     UNION SELECT id FROM unnest($1::text[]) id WHERE NOT EXISTS (SELECT FROM archive_receipts WHERE ordem_id = id)`,
    [anonymised],
  );
  return new Set(rows.map(({ id }) => id));
};

/** Two source tables may use the same id, so only rows with the same creation time are versions of one order. */
const orderKey = ({ orderId, createdAt }: Pick<FoundOrder, 'orderId' | 'createdAt'>): string =>
  `${orderId}\n${createdAt.getTime()}`;

/** Reads every archived version of the orders that were found, also those that do not name the subject. */
const findVersions = async (
  deps: RewriteDeps,
  table: Table,
  {
    subject,
    subjectIds,
    found,
    onRow,
  }: {
    subject: Subject;
    subjectIds: SubjectIds;
    found: readonly FoundOrder[];
    onRow: (row: ArchivedRow) => void;
  },
) => {
  const ids = new Set(found.map(({ orderId }) => orderId));
  const keys = new Set(found.map(orderKey));
  const isVersion = (row: ArchivedRow): boolean =>
    keys.has(orderKey({ orderId: row.ordem_id, createdAt: row.data_criacao }));

  const read: {
    version: FoundOrder;
    requester: string;
    item: Item;
    archivedAt: Date;
    isRequested: boolean;
  }[] = [];
  for (const { file } of (await planOrders(deps, table, [...ids])).files) {
    for await (const rows of rowsOfFile(deps.lake.store, file)) {
      for (const row of rows.filter(isVersion).map(subjectIds.read)) {
        const item = itemOf(row);
        onRow(row);
        read.push({
          version: foundOrder(row, item, 'named', file.path),
          requester: bareId(row.cliente_requisitante_id),
          item,
          archivedAt: row.arquivado_em,
          isRequested: roleOf(row, subject) === 'requester',
        });
      }
    }
  }

  read.sort(currentFirst).reverse();
  const latest = new Map(read.map((each) => [orderKey(each.version), each]));
  const requesters = new Set(read.map(({ version, requester }) => `${version.orderId}\n${requester}`));
  return {
    versions: read.map(({ version }) => version),
    /** Whether an item in DynamoDB has neither the creation time nor the requester of the archived order with its id. */
    isAnotherOrder: ({ orderId, createdAt, requester }: OrderIdentity): boolean =>
      createdAt !== undefined &&
      !keys.has(orderKey({ orderId, createdAt })) &&
      !requesters.has(`${orderId}\n${bareId(requester ?? '')}`),
    /** The versions from before the subject became the order's requester. */
    superseded: read.flatMap(({ version, isRequested }) =>
      !isRequested && latest.get(orderKey(version))?.isRequested ? version : [],
    ),
  };
};

/**
 * Finds the subject's archived orders, and other orders that mention the person by a given identifier or one
 * from their participant entries. A search by order id prunes files by their bounds; a search for mentions
 * reads all files.
 */
export const findSubject = async (
  deps: RewriteDeps & { readonly pool: Db },
  table: Table,
  { subject, known = [] }: { readonly subject: Subject; readonly known?: readonly Identifier[] },
) => {
  const { lake, pool } = deps;
  const plan = await planFiles(lake, table);
  // Rows that another engine deleted are searched too: they are still in the files.
  const all = plan.files.map(({ file }) => file);
  const named =
    'orderIds' in subject
      ? await planFiles(lake, table, {
          filter: [{ column: 'ordem_id', op: 'in', values: [...subject.orderIds] }],
        })
      : undefined;
  const inForce = await readHolds(pool);
  /** The legal holds on the orders that were found, by order id. */
  const holds = new Map<string, Hold[]>();
  // A person who has a customer code may still take part in orders by their CPF.
  const clientId = 'clientId' in subject ? subject.clientId : undefined;
  const cpf = known.find(({ kind }) => kind === 'cpf')?.value;
  // A hold on the person also covers the orders that have only their client id or e-mail address.
  const own = inForce.filter(
    (hold) =>
      (hold.kind === 'person' && known.some(({ value }) => value === hold.subject)) ||
      (clientId !== undefined && holdsClient(hold, [clientId])),
  );
  const possibleHoldsOn = await openPossibleHolds({ lake, table }, inForce, cpf && clientId);
  /** The holds that may cover the orders that were found, by order id. */
  const possibleHolds = new Map<string, readonly string[]>();
  const noteHolds = (row: ArchivedRow): void => {
    holds.set(row.ordem_id, [...new Set([...(holds.get(row.ordem_id) ?? own), ...holdsOnRow(inForce, row)])]);
    if (!possibleHolds.get(row.ordem_id)?.length) {
      possibleHolds.set(row.ordem_id, possibleHoldsOn(row));
    }
  };
  const orders: FoundOrder[] = [];
  const subjectIds = await openSubjectIds(lake, table, readDocument(clientId ?? '') ?? cpf ?? clientId);
  const identifiers: Identifier[] = [...known, ...subjectIds.identifiers];
  const names = new Set<string>();
  const anonymised: string[] = [];
  const doubtful: { row: ArchivedRow; path: string }[] = [];
  const take = (row: ArchivedRow, path: string): void => {
    const role = roleOf(row, subject);
    if (!role) return;
    const item = itemOf(row);
    noteHolds(row);
    orders.push(foundOrder(row, item, role, path));
    if (!('clientId' in subject)) return;
    identifiers.push(...identifiersOf(item, subject.clientId));
    for (const name of namesIn(item, (text) => isClient(text, subject.clientId))) names.add(name);
  };

  for (const file of named?.files.map((each) => each.file) ?? all) {
    for await (const rows of rowsOfFile(lake.store, file)) {
      for (const row of rows) {
        if (row.cliente_participante_id?.includes(anonymousId)) anonymised.push(row.ordem_id);
        subjectIds.note(row);
        if (subjectIds.isAmbiguous(row)) doubtful.push({ row, path: file.path });
        else take(subjectIds.read(row), file.path);
      }
    }
  }
  for (const { row, path } of doubtful) take(subjectIds.read(row), path);
  /** The orders whose party is either the person, or a company whose CNPJ has the same digits. */
  const ambiguous = [
    ...new Set(doubtful.flatMap(({ row }) => (subjectIds.isSettled(row) ? [] : row.ordem_id))),
  ].sort();

  const finder = openFinder(identifiers, [...names]);
  const mentioned: MentionedOrder[] = [];
  const replaced = await ordersChangedEarlier(pool, anonymised);
  /** Orders in which release 0.4.0 or earlier replaced a party's id, and left their name or other data. */
  const incomplete: FoundOrder[] = [];
  const isSearched = finder.count > 0 || ('clientId' in subject && replaced.size > 0);
  for (const file of isSearched ? all : []) {
    for await (const rows of rowsOfFile(lake.store, file)) {
      for (const row of rows.map(subjectIds.read)) {
        const wasCleaned = replaced.has(row.ordem_id);
        if (!(wasCleaned || finder.mayMention(row)) || subjectIds.isAmbiguous(row) || roleOf(row, subject))
          continue;
        const item = itemOf(row);
        noteHolds(row);
        const mentions = finder.find(item);
        if (mentions.length > 0)
          mentioned.push({ ...foundOrder(row, item, 'mentioned', file.path), mentions });
        if (wasCleaned && hasRemains(item)) incomplete.push(foundOrder(row, item, 'mentioned', file.path));
      }
    }
  }
  const found = [...orders, ...mentioned, ...incomplete];
  const versions = await findVersions(deps, table, { subject, subjectIds, found, onRow: noteHolds });

  /** The table's data files, by path. */
  const files = new Map(plan.files.map((each) => [each.file.path, each]));
  /** For an order that an earlier erasure removed, only the holds on the person and on its id can be known. */
  const holdsOf = (orderId: string): Hold[] =>
    holds.get(orderId) ?? [
      ...own,
      ...inForce.filter((hold) => hold.kind === 'order' && hold.subject === orderId),
    ];

  return {
    orders,
    mentioned,
    incomplete,
    ambiguous,
    subjectIds,
    ...versions,
    finder,
    files,
    holdsOf,
    possibleHolds,
  };
};
