import { archivedOrdersDefinition, archivedOrdersTable, findOrderFiles } from '../../archive/archive.ts';
import {
  assignIds,
  findTable,
  type Lake,
  type LakeEngine,
  planFiles,
  type ScanPlan,
  type Schema,
  scanLocations,
  scanSql,
  stagedColumns,
  stageJson,
} from '../../lake/lake.ts';
import type { HttpAccess } from '../../platform/duckdb/httpfs.ts';
import type { DuckSession } from '../../platform/duckdb/session.ts';
import type { Coverage, ProduceDeps, ReportRequest, ReportViewer } from '../contract.ts';
import { isOfDeskOnly } from '../kinds/list-filter.ts';
import { derivedFields, derivedFromArchive } from '../kinds/outcome.ts';
import type { OrderConditions } from './conditions.ts';
import { readDeskRows } from './desk-source.ts';
import { stageEngineOrders } from './engine-orders.ts';

let lastId = 0;

/** The columns of an order, which are the same for archived and current orders. */
export const orderSchema: Schema = {
  type: 'struct',
  'schema-id': 0,
  fields: assignIds(archivedOrdersDefinition.columns, () => ++lastId),
};

const columns = stagedColumns(orderSchema);
const names = Object.keys(columns).join(', ');
const derivedTypes = Object.fromEntries(
  Object.entries(derivedFields).map(([name, { type }]) => [name, type]),
);

/** The candidate orders of a report, as a FROM item. Rows are not filtered yet. */
export type OrderSource = {
  readonly relation: string;
  /** The files that the FROM item in `relation` reads. */
  readonly files: readonly string[];
  /** Set if some of the files are read by ranges. */
  readonly http?: HttpAccess | undefined;
  readonly snapshotId: string | null;
  readonly coverage: Coverage;
  readonly release: () => void;
};

type SourceDeps = ProduceDeps & { readonly session: DuckSession };

export type SourceInput = {
  readonly request: ReportRequest;
  readonly viewer: ReportViewer;
  readonly conditions: OrderConditions;
  readonly withoutDesk?: boolean | undefined;
  /** The columns that the report needs, in addition to the filter columns. */
  readonly fields: readonly string[];
  /** Key prefix in the lake's object store for the temporary objects of this report execution. */
  readonly scratch?: string | undefined;
  readonly signal: AbortSignal;
};

/**
 * Opens all sources of orders. The operational store is read before the archive's newest snapshot: an order
 * that leaves the operational store in between is already archived, so it is seen at least once. Reading the
 * archive first could miss it in both. An archived desk order is still read through the desk's database.
 */
export const openOrderSource = async (deps: SourceDeps, input: SourceInput): Promise<OrderSource> => {
  const { session, desk, currentOrders } = deps;
  const until = new Date().toISOString();
  const withDesk = !input.withoutDesk && input.request.options.deskOrders !== false;
  const ofDesk = desk && withDesk && readDeskRows({ db: desk, store: deps.lake.store }, input);
  const isDeskOnly = isOfDeskOnly(input.request);
  const { areaId, orderId } = input.request.parameters;
  const areas = areaId === undefined ? input.viewer.areas : [areaId];
  const current = isDeskOnly ? undefined : currentOrders?.({ areas, orderId }, input);
  const stage = async (table: string, orders: AsyncIterable<object>, more = {}): Promise<string> => {
    await stageJson(session, {
      table,
      columns: { ...columns, ...more },
      lines: linesOf(orders, input.signal),
    });
    return table;
  };
  const staged = [
    ofDesk && (await stage('desk_orders', ofDesk, derivedTypes)),
    current && (await stage('current_orders', current)),
  ];
  const archive = isDeskOnly ? noArchive : await openArchive(deps, input);
  const parts = [archive.relation, ...staged].flatMap((relation) =>
    relation
      ? [
          `SELECT ${names}, ${relation === 'desk_orders' ? Object.keys(derivedTypes) : derivedFromArchive} FROM ${relation}`,
        ]
      : [],
  );
  return {
    ...archive,
    relation: `(${parts.length > 0 ? parts.join(' UNION ALL ') : noOrders})`,
    coverage: {
      until,
      sources: [
        ...(ofDesk ? (['desk'] as const) : []),
        ...(current ? (['operational'] as const) : []),
        ...(isDeskOnly ? [] : (['archive'] as const)),
      ],
    },
  };
};

/** The archived orders only. `relation` is null if none can match. */
type ArchiveSource = Omit<OrderSource, 'relation' | 'coverage'> & { readonly relation: string | null };

const noArchive: ArchiveSource = { relation: null, files: [], snapshotId: null, release: () => {} };

const openArchive = (deps: SourceDeps, input: SourceInput): Promise<ArchiveSource> =>
  deps.engine ? openOnEngine({ ...deps, engine: deps.engine }, input) : openHere(deps, input);

/** Opens the archive files that may contain matching orders, for DuckDB to read in this process. */
const openHere = async (deps: SourceDeps, input: SourceInput): Promise<ArchiveSource> => {
  const plan = await planArchive(deps, input);
  const locations = plan ? scanLocations(plan) : [];
  const held = await deps.files.read(plan?.files ?? [], {
    connection: deps.session.connection,
    signal: input.signal,
  });
  return {
    http: held.http,
    relation: plan ? scanSql(plan, held.localPath) : null,
    files: locations.map(held.localPath),
    snapshotId: plan?.snapshotId ?? null,
    release: held.release,
  };
};

/** Selects the archived orders on a remote engine and saves them in the DuckDB session's folder. */
const openOnEngine = async (
  { lake, session, engine }: SourceDeps & { engine: LakeEngine },
  { conditions, fields, scratch, signal }: SourceInput,
): Promise<ArchiveSource> => {
  const table = await findTable(lake, archivedOrdersTable);
  const place = scratch === undefined ? undefined : { store: lake.store, prefix: scratch };
  const chosen = table
    ? await stageEngineOrders(
        { engine, session, schema: orderSchema },
        { table, conditions, fields, scratch: place, signal },
      )
    : { relation: null, files: [], snapshotId: null };
  return { ...chosen, release: () => {} };
};

const noOrders = `SELECT ${Object.entries({ ...columns, ...derivedTypes })
  .map(([name, type]) => `CAST(NULL AS ${type}) AS ${name}`)
  .join(', ')} WHERE false`;

const planArchive = async (
  { lake, files, session }: { lake: Lake; files: ProduceDeps['files']; session: DuckSession },
  { conditions, signal }: SourceInput,
): Promise<ScanPlan | null> => {
  const table = await findTable(lake, archivedOrdersTable);
  if (!table) return null;
  const [plan, mayHold] = await Promise.all([
    planFiles(lake, table, { filter: conditions.predicate }),
    conditions.keys.length > 0 ? findOrderFiles({ lake, files, session }, conditions.keys, signal) : null,
  ]);
  return mayHold ? { ...plan, files: plan.files.filter(({ file }) => mayHold(file.path)) } : plan;
};

async function* linesOf(orders: AsyncIterable<object>, signal: AbortSignal): AsyncGenerator<string> {
  for await (const order of orders) {
    signal.throwIfAborted();
    yield JSON.stringify(order);
  }
}
