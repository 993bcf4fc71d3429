import {
  archivedOrdersTable,
  archiveKinds,
  deskKeysProperty,
  type IdKinds,
  idKindsOf,
  type Parties,
  type SkippedItem,
} from '../../archive/archive.ts';
import { findTable } from '../../lake/lake.ts';
import { allRows, type DuckSession } from '../../platform/duckdb/session.ts';
import type { Coverage, RowsRequest } from '../contract.ts';
import { isOfDeskOnly } from '../kinds/list-filter.ts';
import { openArchive, type SourceDeps } from './archive-source.ts';
import { conditionsSql, type OrderConditions, orderConditions, type Selection } from './conditions.ts';
import { readDeskRows } from './desk-source.ts';
import { mergeHandedOver, type OpenOrders } from './handed-over.ts';
import { withoutOutdated } from './latest-versions.ts';
import { bankOrdersSql, fieldTypes, storedTypes } from './order-schema.ts';
import { skippedCoverage } from './skipped-items.ts';
import { stageRows } from './stage-rows.ts';

type SourceInput = RowsRequest & {
  /** The columns that the report needs, in addition to the filter columns. */
  readonly fields: readonly string[];
};

export type OrderSource = OpenOrders & {
  readonly conditions: OrderConditions;
  readonly idKinds: IdKinds;
  readonly coverage: Coverage;
};

/** Completes what the archive says of the ids with a sample of the orders in DynamoDB. */
const withCurrentKinds = async (
  { connection }: DuckSession,
  known: IdKinds,
  current: string,
): Promise<IdKinds> => {
  const sample = await connection.runAndReadAll(
    `SELECT cliente_requisitante_id, cliente_participante_id FROM ${current} LIMIT 500`,
  );
  const seen = idKindsOf(sample.getRowObjectsJS() as unknown as Parties[]);
  return { requester: known.requester ?? seen.requester, participant: known.participant ?? seen.participant };
};

/** Lists the orders that only `wider` selects, because the customer's id in them is both a CPF and a CNPJ. */
const findAmbiguous = async (
  { connection }: DuckSession,
  open: (selections: readonly Selection[], fields: readonly string[]) => Promise<OpenOrders>,
  { conditions, wider }: { conditions: OrderConditions; wider: OrderConditions },
): Promise<string[]> => {
  if (conditionsSql(wider) === conditionsSql(conditions)) {
    return [];
  }

  const { relation } = await open([wider], []);
  const found = await allRows(
    connection,
    `SELECT DISTINCT ordem_id FROM ${relation} WHERE ${conditionsSql(wider)} AND NOT ${conditionsSql(conditions)} ORDER BY 1`,
  );
  return found.map((row) => String(row.ordem_id));
};

/**
 * Opens the orders that meet a report's conditions, from all sources. The operational store is read before the
 * archive's newest snapshot: an order that leaves the operational store in between is already archived, so it is seen
 * at least once. Reading the archive first could miss it in both. An archived desk order is still read through the
 * desk's database.
 */
export const openOrderSource = async (deps: SourceDeps, input: SourceInput): Promise<OrderSource> => {
  const { session, lake } = deps;
  const { kind, request, viewer, fields, signal } = input;
  const until = new Date().toISOString();

  const db = input.withoutDesk || request.options.deskOrders === false ? undefined : deps.desk;
  if (db) {
    const rows = readDeskRows({ db, store: lake.store }, { ...input, fields: [...fields, 'is_handed_over'] });
    await stageRows(session, { table: 'desk_orders', columns: fieldTypes }, rows, signal);
  }

  const isDeskOnly = isOfDeskOnly(request);
  const { areaId, orderId } = request.parameters;
  const areas = areaId === undefined ? viewer.areas : [areaId];
  const skipped: SkippedItem[] = [];
  const reading = {
    signal,
    withErased: input.withOutdated,
    onSkipped: (item: SkippedItem) => skipped.push(item),
  };
  const unarchived = isDeskOnly ? undefined : deps.currentOrders?.({ areas, orderId }, reading);
  const current =
    unarchived &&
    (await stageRows(session, { table: 'current_orders', columns: storedTypes }, unarchived, signal));

  const table = isDeskOnly ? null : await findTable(lake, archivedOrdersTable);
  const openBankOrders = async (
    selections: readonly Selection[],
    fields: readonly string[],
  ): Promise<OpenOrders> => {
    const archive = await openArchive(deps, table, { ...input, selections, fields });
    const archived = archive.relation;
    const versions = input.withOutdated
      ? [archived, current]
      : await withoutOutdated(deps, { table, archived, current, selections, signal });
    // The update time is costly to plan, and matters only while outdated versions are among the rows.
    const derived = input.withOutdated ? fields : fields.filter((name) => name !== 'atualizada_em');
    return { ...archive, relation: `(${bankOrdersSql(versions, derived)})` };
  };
  // Only staff who search for a client get the orders that may be somebody else's.
  const ofArchive = await archiveKinds(lake, table);
  const isSearch = viewer.clients === 'all' && kind.audience === 'area' && !input.withOutdated;
  const conditions = orderConditions(request, viewer, { idKinds: ofArchive, withAmbiguous: isSearch });
  const wider = orderConditions(request, viewer, { idKinds: ofArchive, withAmbiguous: true });
  const ambiguous = await findAmbiguous(session, openBankOrders, { conditions, wider });
  const idKinds = current ? await withCurrentKinds(session, ofArchive, current) : ofArchive;

  const coverage: Coverage = {
    until,
    sources: [
      ...(db ? (['desk'] as const) : []),
      ...(current ? (['operational'] as const) : []),
      ...(isDeskOnly ? [] : (['archive'] as const)),
    ],
    ...(await skippedCoverage(session, { skipped, ambiguous }, { ...input, conditions })),
  };

  // The kinds that take an order id show what each system recorded, so they keep both orders.
  const listsOrders = kind.parameters.orderId === undefined;
  const hasDeskKeys = (current && deps.hasDeskKeys) || table?.metadata.properties[deskKeysProperty];
  if (db && listsOrders && hasDeskKeys) {
    return {
      ...(await mergeHandedOver({ db, session, openBankOrders }, { ...input, conditions })),
      conditions,
      idKinds,
      coverage,
    };
  }

  const bank = await openBankOrders([conditions], fields);
  const all = db ? `(FROM ${bank.relation} UNION ALL FROM desk_orders)` : bank.relation;
  return {
    ...bank,
    relation: `(FROM ${all} WHERE ${conditionsSql(conditions)})`,
    conditions,
    idKinds,
    coverage,
  };
};
