/** Loads a consolidation's domain as a transform with the named source `events`. */

import { dirname } from 'node:path';
import {
  type BindDeps,
  type Definition,
  fileTransform,
  findTable,
  LineError,
  ownerProperty,
  type SqlFile,
  type SqlModel,
  sourceTables,
} from '../../lake/lake.ts';
import { eventsInput, grouping, hasColumn, isByIngestionDay } from './events.ts';
import { describeFailure } from './failure.ts';
import type { Domain } from './models.ts';
import { storedFolder } from './stored-folder.ts';
import { wrappedTopics } from './wrapped-topics.ts';

export const domainTable = (eventsTable: string, { name }: Domain): string =>
  `${eventsTable.slice(0, eventsTable.lastIndexOf('.'))}.${name}`;

type Bound = {
  readonly events: string;
  readonly model: SqlModel;
  readonly file: SqlFile;
  readonly joined: readonly string[];
};

const byIngestionDay = async (
  deps: BindDeps,
  { events, model, file: { refresh }, joined }: Bound,
): Promise<SqlModel['incremental']> => {
  // A domain that joins other tables is incremental only if it declares `refresh`. Only its author knows whether a
  // day's rows depend on that day's events alone.
  if (joined.length > 0 && refresh === undefined) return undefined;

  if (!(await isByIngestionDay(deps, events, { ...model, refresh }))) {
    // A local day of ingestion spans two UTC days, so the table has the same partitions as with `-- partition: day`.
    const isByLocalDay =
      model.zone !== undefined &&
      (await isByIngestionDay(deps, events, { ...model, refresh, zone: undefined }));
    const hasDay = isByLocalDay && (await hasColumn(deps, events, model, 'day'));
    return hasDay ? { column: 'day', grouping: model.table } : undefined;
  }

  // If the domain joins a second consolidated table, a change to one day of that table may affect every day of the
  // domain. The grouping 'all days' forces a full recompute: a commit marks individual days as stale only in models
  // with the same grouping as the commit, and no commit uses 'all days'.
  const sources = (await sourceTables(deps, { reads: joined })) ?? [];
  const tables = await Array.fromAsync(sources, (name) => findTable(deps.lake, name));
  const readsOtherEvents = tables.some(
    (table) => table?.metadata.properties[ownerProperty] === 'consolidation',
  );
  return { column: 'day', grouping: readsOtherEvents ? 'all days' : grouping };
};

/** @throws LineError */
const bindEvents = async (deps: BindDeps, bound: Bound): Promise<SqlModel> => {
  const { events, model, file, joined } = bound;
  const byDay = (file.partition ?? 'day') === 'day' ? await byIngestionDay(deps, bound) : undefined;
  if (!byDay && file.partition !== undefined && file.lines.refresh !== undefined) {
    throw new LineError('`-- refresh:` has no effect beside `-- partition:`; remove it', file.lines.refresh);
  }

  // Only DuckDB can unwrap. A domain in Trino's dialect decodes its documents itself.
  const wrapped = model.dialect === 'trino' ? [] : wrappedTopics(await findTable(deps.lake, events));
  return {
    ...model,
    dialect: file.unwrap || wrapped.length > 0 ? 'duckdb' : model.dialect,
    incremental: byDay ?? model.incremental,
    input: {
      ...eventsInput(events, { unwrap: file.unwrap, wrapped }),
      otherTables: joined,
    },
  };
};

/** For example, `pull_requests.sql` over `kconnect.events` defines the table `kconnect.pull_requests`. */
export const domainDefinition = (events: string, domain: Domain): Definition => {
  const { file: path, name, parsed: file, fault } = domain;
  const [table, owner] = [domainTable(events, domain), `domains of ${events}`];
  if (!file) {
    return { table, path, owner, fault };
  }

  const place = {
    table,
    owner,
    label: `domain ${name}`,
    hash: file.hash,
    allowNullKey: false,
    input: eventsInput(events),
  };
  return {
    table,
    path,
    owner,
    origin: { domains: storedFolder(dirname(path)) },
    transform: {
      ...fileTransform(file, place),
      bind: (deps, model, joined) => bindEvents(deps, { events, model, file, joined }),
      explain: (deps, error) => describeFailure(deps, error, events),
    },
  };
};
