import {
  commit,
  type DataFile,
  type FencedDeps,
  loadTable,
  type RewriteDeps,
  type ScanFile,
  type Table,
} from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { addJournalEntry, type Journal, subjectHasher } from '../../platform/journal/journal.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { readRetention } from '../../platform/privacy/retention.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { newId } from '../../shared/ids.ts';
import { monthOf } from '../eligibility.ts';
import { itemHash } from '../items/item.ts';
import { itemOf, rowOf } from '../items/row-codec.ts';
import { erasedEntry, eraseReceipts, type ReceiptPosition } from '../journal/receipts.ts';
import { tableOf } from '../journal/runs.ts';
import { liveRowsOfFile } from '../table/deleted-rows.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { type MaintenanceDeps, withTools } from '../writing/compact.ts';
import { writeStage } from '../writing/parquet.ts';
import { openStage, removeStage, stagedOrder } from '../writing/staging.ts';
import { anonymous, withoutMentions } from './anonymise.ts';
import { type FoundOrder, findSubject, type MentionedOrder, roleOf, type Subject } from './find-subject.ts';
import { type LiveCopy, markKeptCopies, type OrderInTable, possibleCopies } from './live-copies.ts';
import type { Identifier } from './pii-scan.ts';
import { finishErasures, type PurgeDeps, purgeStrayFiles } from './purge.ts';
import { type OrderVersion, type Retained, retainedOrders, rulesByArea } from './retention.ts';
import { tracesOf } from './traces.ts';

export type EraseDeps = MaintenanceDeps &
  PurgeDeps & {
    readonly clock: () => Date;
    readonly journal: Journal;
    /** Returns those of the orders that are still in DynamoDB. */
    readonly liveOrders: (orders: readonly OrderInTable[]) => Promise<readonly LiveCopy[]>;
    /**
     * Returns the ids of issued reports that may contain any of these orders, so that operators can withdraw
     * them.
     */
    readonly issuedReports?: (orders: readonly FoundOrder[]) => Promise<readonly string[]>;
    /** Test hook called at each named point. If it throws, the erasure stops as in a crash. */
    readonly failpoint?: (point: 'before-erase' | 'after-erase') => void | Promise<void>;
  };

export type EraseRequest = {
  readonly subject: Subject;
  /** Further identifiers to search for in free text, besides those in the person's participant entries. */
  readonly known?: readonly Identifier[];
  /** `anonymise` keeps the rows, without the person; `erase` removes orders that the person requested. */
  readonly mode: 'erase' | 'anonymise';
  /** Reference number of the erasure request in the bank's own register of data subject requests. */
  readonly reference: string;
  readonly by: string;
  readonly dryRun?: boolean;
  /** Erases the other orders if some must be kept, instead of refusing. */
  readonly isPartial?: boolean;
};

/**
 * A mention of the person in another client's order. Its outcome is `kept` if a retention period or legal
 * hold applies, or if the identifier is stored as a number.
 */
export type ReportedMention = {
  readonly orderId: string;
  readonly areaId: string;
  readonly where: string;
  readonly kind: Identifier['kind'];
  readonly outcome: 'replaced' | 'kept' | 'found';
};

/**
 * Erases or anonymises a person in the archive. The data files that hold their orders are rewritten, the
 * orders' archive receipts are cleared (their Merkle leaves stay, so other orders' proofs remain valid), and
 * every older copy is deleted. Unless `isPartial`, the whole request is refused if a legal hold or a retention period applies.
 * Repeating the call finishes an interrupted erasure.
 *
 * Mentions of the person's CPF, e-mail or phone in other people's orders are replaced. A mention is reported
 * but not replaced if its order is under a legal hold or a retention period, or if it is stored as a number.
 *
 * Orders in DynamoDB and issued reports are listed in the result, and not changed.
 * @throws LeaseHeldError if an archive run is working on the table
 * @throws DatabaseBehindError
 */
export const erase = (deps: EraseDeps, request: EraseRequest) =>
  withTools(deps, async (tools) => {
    const { lake, pool, clock } = deps;
    const basis = await loadTable(lake, archivedOrdersTable);
    await requireVerifiedBatches(deps);
    const search = await findSubject(tools, basis, request);
    const { orders, mentioned } = search;
    const rules = await rulesByArea(pool);
    const areas = await readRetention(pool);
    const now = clock();
    const inTables = await deps.liveOrders(
      await possibleCopies(deps, request.subject, [...orders, ...mentioned]),
    );
    const groundsWith = (
      live: readonly OrderVersion[],
    ): ((order: { orderId: string }) => Retained | null) => {
      const grounds = retainedOrders(
        { rules, areas, holdsOf: search.holdsOf, possibleHolds: search.possibleHolds },
        [...search.versions, ...live],
        now,
      );
      return ({ orderId }) => grounds.get(orderId) ?? null;
    };
    const liveVersions = inTables.flatMap(({ version }) => version ?? []);
    const groundOf = groundsWith(liveVersions.filter((version) => !search.isAnotherOrder(version)));

    const retained = orders.flatMap((order) => groundOf(order) ?? []);
    // An order is kept with all its versions.
    const retainedIds = new Set(retained.map(({ orderId }) => orderId));
    const erasable = orders.filter(({ orderId }) => !retainedIds.has(orderId));
    const cleaned = mentioned.filter(
      (order) => !groundOf(order) && order.mentions.some(({ isNumber }) => !isNumber),
    );
    const completed = search.incomplete.filter((order) => !groundOf(order));
    // If only an order's latest version were removed, an outdated one would take its place in reports.
    const superseded = search.superseded.filter((order) => request.mode === 'erase' && !groundOf(order));
    const reports = (await deps.issuedReports?.([...orders, ...mentioned, ...completed])) ?? [];
    const retainedMentions = mentioned.flatMap((order) => groundOf(order) ?? []);
    const copies = markKeptCopies(inTables, groundsWith(liveVersions), search.holdsOf);
    const none = {
      erasureId: null,
      found: withVersions(orders, superseded),
      /** The ids of the orders whose party is either the person or a company with the same digits. They are not changed. */
      ambiguous: search.ambiguous,
      /** Mentions of the person in other people's orders. */
      mentions: reportedMentions(mentioned, null),
      /** Orders under a retention period or legal hold. If there are any, only a partial erasure changes anything. */
      retained,
      /** Other people's orders whose mentions stay for the same reasons. */
      retainedMentions,
      erased: 0,
      anonymised: 0,
      /** Orders that lost the rest of a party's data, after an earlier erasure had replaced only the id. */
      completed: 0,
      files: 0,
      snapshots: 0,
      versions: 0,
      reports,
      /** Ids of the orders that are also in DynamoDB, from where they would be archived again. */
      live: [...new Set(copies.flatMap(({ orderId, error }) => (error ? [] : [orderId])))],
      /** Those orders with their tables, and the orders of tables that could not be read. */
      copies,
      /**
       * Branches and tags of the Iceberg table. Until they are dropped, they keep older snapshots that
       * contain the person's data.
       */
      refs: Object.keys(basis.metadata.refs).filter((name) => name !== 'main'),
    };

    const changed = [...withVersions(erasable, superseded), ...cleaned, ...completed];
    if (request.dryRun || (retained.length > 0 && !(request.isPartial && changed.length > 0))) {
      const outcome = request.dryRun ? 'dry run' : 'refused';
      const counts = { orders: orders.length, mentions: mentioned.length };
      await auditErasure(pool, request, now, await subjectKey(deps.journal, request.subject), {
        outcome,
        ...counts,
      });
      // An earlier run may have been killed after erasing the orders that could go.
      const { rowCount: unfinished } = await pool.query(
        'SELECT FROM archive_erasures WHERE finished_at IS NULL',
      );
      return unfinished && !request.dryRun ? { ...none, ...(await finishErasures(deps, tools)) } : none;
    }
    const versions = new Set(changed.map(versionKey));
    await purgeStrayFiles(
      deps,
      (row) =>
        (roleOf(search.subjectIds.read(row), request.subject) !== null && !retainedIds.has(row.ordem_id)) ||
        versions.has(rowKey(row)),
    );
    const erasureId = newId('era', now);
    const mentions = reportedMentions(mentioned, (order) => cleaned.includes(order));
    const traces = await tracesOf(
      deps.journal,
      request.subject,
      [...erasable, ...cleaned].map(({ orderId }) => orderId),
    );
    const erasure = { erasureId, at: now, search, changed, reports, mentions, copies, traces };
    const written = await commitErasure({ ...tools, failpoint: deps.failpoint }, basis, request, erasure);
    await deps.failpoint?.('after-erase');
    const purged = await finishErasures(deps, tools);
    return { ...none, erasureId, mentions, completed: completed.length, ...written, ...purged };
  });

type Search = Awaited<ReturnType<typeof findSubject>>;

type Erasure = {
  readonly erasureId: string;
  readonly at: Date;
  readonly search: Search;
  /** The archived order versions that the erasure removes or changes. */
  readonly changed: readonly FoundOrder[];
  readonly reports: readonly string[];
  readonly mentions: readonly ReportedMention[];
  readonly copies: readonly LiveCopy[];
  readonly traces: readonly string[];
};

/**
 * Rewrites the affected data files, and commits them together with the cleared archive receipts and the
 * record of the erasure.
 */
const commitErasure = async (
  tools: FencedDeps & Pick<EraseDeps, 'failpoint'>,
  basis: Table,
  request: EraseRequest,
  { erasureId, at, search, changed, reports, mentions, copies, traces }: Erasure,
): Promise<{ erased: number; anonymised: number; files: number }> => {
  const files = [...new Set(changed.map(({ path }) => path))].flatMap((path) => search.files.get(path) ?? []);
  const versions = new Set(changed.map(versionKey));
  const add: DataFile[] = [];
  const counts = { erased: 0, anonymised: 0, files: files.length };
  for (const file of files) {
    const done = await rewriteFile(tools, basis, file, { ...request, search, versions });
    add.push(...done.add);
    counts.erased += done.erased;
    counts.anonymised += done.anonymised;
  }
  await tools.failpoint?.('before-erase');
  const orders = changed.filter(({ role }) => role !== 'mentioned').length;
  const change = { table: basis, replace: files.map(({ file }) => file), with: add, forgetBounds: true };
  await commit(tools, { fence: tools.fence, id: erasureId }, [change], async (tx) => {
    await emptyReceipts(tx, changed, copies);
    const { reference, mode, by } = request;
    await tx.query(
      `INSERT INTO archive_erasures (erasure_id, reference, mode, requested_by, begun_at, orders, files, reports, mentions, copies, traces)
       VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)`,
      [
        erasureId,
        reference,
        mode,
        by,
        at,
        orders,
        files.length,
        reports,
        JSON.stringify(mentions),
        JSON.stringify(copies, ['table', 'orderId']),
        traces,
      ],
    );
    const detail = { orders, files: files.length, reports: reports.length, mentions: mentions.length };
    await auditErasure(tx, request, at, erasureId, detail);
  });
  return counts;
};

export type Erased = Awaited<ReturnType<typeof erase>>;

/**
 * Refuses an erasure while a batch from any DynamoDB table is unverified, since its verification would fail
 * on the changed rows. Batches committed after the erasure loaded its snapshot are safe, because their files
 * are not rewritten.
 */
const requireVerifiedBatches = async ({ pool }: EraseDeps): Promise<void> => {
  const { rows } = await pool.query<{ id: string; source: string }>(
    `SELECT batch_id AS id, source FROM archive_batches WHERE state = 'committed' LIMIT 1`,
  );
  const [unproven] = rows;
  if (!unproven) return;
  throw new ExpectedError(
    `batch ${unproven.id} is committed but not verified yet: run \`lastro archive run --table ${tableOf(unproven.source)}\`, then repeat the erasure`,
    1,
  );
};

/** Records an erasure request in the audit trail, even if it changed nothing. */
const auditErasure = (
  db: Db,
  { by, mode, reference }: EraseRequest,
  at: Date,
  resource: string,
  detail: object,
): Promise<void> =>
  recordAudit(db, { at, by, action: `archive.${mode}`, resource, detail: { reference, ...detail } });

/**
 * Hashes the erasure's subject (client id or order ids) for the audit trail, which is kept for years, cannot
 * be erased, and so must not name a person. The hash is keyed, because an unkeyed hash could be reversed by
 * trying every CPF.
 */
const subjectKey = async (journal: Journal, subject: Subject): Promise<string> =>
  `subject:${(await subjectHasher(journal))(JSON.stringify(subject)).slice(0, 16)}`;

const versionKey = ({ orderId, hash }: { orderId: string; hash: string }): string => `${orderId}\n${hash}`;

const withVersions = (orders: readonly FoundOrder[], more: readonly FoundOrder[]): FoundOrder[] => {
  const listed = new Set(orders.map(versionKey));
  return [...orders, ...more.filter((version) => !listed.has(versionKey(version)))];
};

const rowKey = (row: ArchivedRow): string => versionKey({ orderId: row.ordem_id, hash: row.hash_versao });

const reportedMentions = (
  mentioned: readonly MentionedOrder[],
  isReplaced: ((order: MentionedOrder) => boolean) | null,
): ReportedMention[] =>
  mentioned.flatMap((order) =>
    order.mentions.map(({ where, kind, isNumber }) => ({
      orderId: order.orderId,
      areaId: order.areaId,
      where,
      kind,
      outcome: isReplaced === null ? 'found' : isReplaced(order) && !isNumber ? 'replaced' : 'kept',
    })),
  );

const emptyReceipts = async (
  tx: Tx,
  versions: readonly FoundOrder[],
  copies: readonly LiveCopy[],
): Promise<void> => {
  const { rows: receipts } = await tx.query<ReceiptPosition>(
    `SELECT batch_id AS "batchId", position FROM archive_receipts r
     JOIN unnest($1::text[], $2::text[]) AS v (ordem_id, hash) ON r.ordem_id = v.ordem_id AND r.version_hash = decode(v.hash, 'hex')`,
    [versions.map(({ orderId }) => orderId), versions.map(({ hash }) => hash)],
  );
  await eraseReceipts(tx, receipts);
  await addJournalEntry(tx, erasedEntry.kind, { receipts });
  const own = versions.filter(({ role }) => role !== 'mentioned').map(({ orderId }) => orderId);
  // A restored order that is still in DynamoDB keeps its record, or the next run would archive it at once.
  await tx.query('DELETE FROM archive_restores WHERE ordem_id = ANY ($1) AND ordem_id <> ALL ($2)', [
    own,
    copies.map(({ orderId }) => orderId),
  ]);
};

const rewriteFile = async (
  { lake, session }: RewriteDeps,
  table: Table,
  file: ScanFile,
  {
    subject,
    mode,
    search,
    versions,
  }: EraseRequest & {
    search: Search;
    versions: ReadonlySet<string>;
  },
): Promise<{ add: DataFile[]; erased: number; anonymised: number }> => {
  let stager: ReturnType<typeof openStage> | undefined;
  let [erased, anonymised] = [0, 0];
  const superseded = new Set(mode === 'erase' ? search.superseded.map(versionKey) : []);
  for await (const rows of liveRowsOfFile(lake.store, table, file)) {
    for (const row of rows) {
      const { finder } = search;
      const isChanged = versions.has(rowKey(row));
      const named = isChanged ? search.subjectIds.read(row) : row;
      const role = isChanged ? roleOf(named, subject) : null;
      const isMentioned = !role && isChanged;
      stager ??= openStage(session.folder, row.area_id, monthOf(row.data_criacao).from);
      if (!role && !isMentioned) stager.add(stagedOrder(row, row.hash_versao, row.arquivado_em));
      else if (superseded.has(rowKey(row))) erased++;
      // An order that someone else requested is only anonymised, even in `erase` mode.
      else if (!isMentioned && mode === 'erase' && role !== 'participant') erased++;
      else {
        const whole = itemOf(named);
        const item = isMentioned
          ? withoutMentions(whole, finder)
          : anonymous(whole, 'clientId' in subject ? subject.clientId : row.cliente_requisitante_id, finder);
        stager.add(stagedOrder(rowOf(item), itemHash(item), row.arquivado_em));
        if (role) anonymised++;
      }
    }
  }
  const stage = stager?.close();
  if (!stage) return { add: [], erased, anonymised };
  try {
    const add =
      stage.orders.ids.length > 0 ? [await writeStage({ lake, session }, table, stage, new Date(0))] : [];
    return { add, erased, anonymised };
  } finally {
    await removeStage(stage);
  }
};
