// `lastro sql --into`. A saved result records its lineage as a SQL model does, so masks, row filters and erasure follow it.

import { columnNames } from '../../../platform/columns/names.ts';
import { quoteName } from '../../../platform/duckdb/session.ts';
import { ExpectedError } from '../../../platform/errors.ts';
import { openScreening } from '../../../platform/privacy/screening.ts';
import { noticeTexts } from '../../../shared/notice.ts';
import { plainCount } from '../../../shared/wording/counted.ts';
import { type CommitDeps, commit } from '../../commit.ts';
import { ownerProperty, personalProperty, type Readers } from '../../iceberg/governance.ts';
import type { Policies } from '../../iceberg/policy-schema.ts';
import { duckType, icebergType } from '../../iceberg/schema/duckdb-types.ts';
import type { Lake, Table } from '../../iceberg/table.ts';
import { findTable, loadTable, requireTransactions, withSchemaChanges } from '../../iceberg/tables.ts';
import {
  type Lineage,
  lineageProperty,
  savedResultOwner as owner,
  recordedLineages,
  savedAtProperty,
} from '../../lineage/lineage.ts';
import { lineageProperties, modelLineage } from '../../lineage/model-lineage.ts';
import { streamDataFiles } from '../../parquet/stream-writer.ts';
import { factsFinder, factsOf, loadPolicy } from '../../policies/decide.ts';
import { screenRows } from '../../privacy/erasure/returns/rows.ts';
import { claimTable, ensureTable, findTableToWrite, TableOwnerError } from '../../privacy/ownership.ts';
import type { QueryOptions } from '../../query/engine.ts';
import type { Guard } from '../../query/guard.ts';
import type { ExportDeps } from '../../results/export-query.ts';
import { stageResult } from '../../results/staged-result.ts';
import { changedColumns } from '../../sql-models/columns.ts';

type Deps = ExportDeps & CommitDeps & { readonly policies: Policies };
type Request = {
  readonly sql: string;
  readonly into: string;
  readonly replace?: boolean;
  readonly readers?: Readers;
};

const requireWritable = (table: Table | null, { into, replace }: Request): void => {
  if (!table) return;

  const current = table.metadata.properties[ownerProperty];
  if (current !== owner)
    throw new TableOwnerError(into, `it belongs to ${current ?? 'another writer'}`, owner);
  if (table.metadata.snapshots.length > 0 && !replace)
    throw new ExpectedError(`${into} exists; pass --replace, or choose another name`, 1);
};

/** A table that is computed from itself would forget the sources whose protection it has. */
const requireOtherSources = async (lake: Lake, into: string, direct: Iterable<string>): Promise<void> => {
  const sources = new Set(direct);
  for (const name of sources) {
    const { properties = {} } = (await findTable(lake, name))?.metadata ?? {};
    for (const source of recordedLineages(properties).flatMap(({ tables }) => tables)) sources.add(source);
  }

  if (sources.has(into))
    throw new ExpectedError(
      `the query reads ${into}, or a table made from it; save the result under another name`,
    );
};

const inheritedPolicy = ({ lake, policies }: Deps, name: string, table: Table, lineage: Lineage) =>
  loadPolicy(
    policies,
    [name, { ...factsOf(table), properties: { [lineageProperty]: JSON.stringify([lineage]) } }],
    factsFinder(lake, 'current'),
  );

/**
 * Saves a query's result as a table, and returns the lines to print. The rows and their protection are one commit.
 * The table is closed before it and opened to `readers` afterwards, so a killed command exposes nothing.
 * @throws ExpectedError
 */
export const saveResult = async (
  deps: Deps,
  request: Request,
  options: QueryOptions & { readonly guard: Guard },
): Promise<string[]> => {
  const { lake } = deps;
  const { sql, into, readers } = request;
  requireTransactions(lake, '--into');
  requireWritable(await findTableToWrite(lake, into), request);

  const startedAt = lake.clock().toISOString();
  const sources = new Set<string>();
  const guard: Guard = (read) => {
    sources.add(read.table);
    return options.guard(read);
  };
  await using result = await stageResult(deps, sql, { ...options, guard });
  const { session } = result;
  await requireOtherSources(lake, into, sources);

  const names = columnNames(result.columns.map(({ name }) => name));
  const columns = result.columns.map(({ type }, at) => ({
    name: names[at] ?? '',
    type: icebergType(type) ?? 'string',
  }));
  const lineage = await modelLineage(
    { lake, connection: session.connection },
    { sql },
    { columns: names, sources: [...sources] },
  );

  const basis = await ensureTable(lake, into, { owner, columns, readers: 'admin' }, () => false);
  requireWritable(basis, request);
  const schema = changedColumns(columns, basis);
  const table = withSchemaChanges(basis, schema);
  const values = columns.map(
    ({ name, type }, at) => `${result.columns[at]?.value}::${duckType(type)} AS ${quoteName(name)}`,
  );
  const screening = await openScreening(lake.erasures);
  const typed = `(SELECT ${values.join(', ')} FROM ${result.relation})`;
  const { rows, leftOut } = await screenRows({ lake, session, screening }, into, typed, { columns });
  const files = await streamDataFiles({ lake, session }, table, rows);

  // The masks are also declared, because these rows stay as they are if a source is later replaced by other data.
  const { personal, closed, area } = await inheritedPolicy(deps, into, table, lineage);
  const properties = {
    ...lineageProperties(table, lineage, table.metadata['last-sequence-number']),
    [personalProperty]: JSON.stringify(
      Object.fromEntries([...personal].map(([name, { shown }]) => [name, { shown }])),
    ),
    [savedAtProperty]: startedAt,
  };
  options.signal?.throwIfAborted();
  const change = { table, schema, replace: 'all', with: files, properties } as const;
  const notices = await commit(deps, { fence: 'none' }, [change], (tx) => screening.record(tx, into));
  if (readers) await claimTable(lake, await loadTable(lake, into), { owner, readers, adopts: () => false });

  return [
    `Saved ${plainCount(result.rows - leftOut, 'row')} into ${into} (${names.join(', ')}).`,
    ...noticeTexts(notices),
    ...(closed ? [`It is closed over the API, because ${closed}.`] : []),
    ...(personal.size > 0 && !closed
      ? [`Personal, as in its sources: ${[...personal.keys()].join(', ')}.`]
      : []),
    ...(area ? [`Its rows are filtered by ${area}, as in its sources.`] : []),
  ];
};
