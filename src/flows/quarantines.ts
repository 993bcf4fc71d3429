import { join } from 'node:path';
import {
  currentSchema,
  type EntryFilter,
  findReadableTable,
  findTable,
  formatTableName,
  type Lake,
  listTables,
  openLakeCache,
  openSession,
  parseTableName,
  type Quarantine,
  type QuarantineKind,
  quarantineKinds,
  rawLayouts,
  selectQuarantined,
} from '../lake/lake.ts';
import { workFolder } from '../platform/cli/temp-dir.ts';
import { openOnce } from '../platform/concurrency.ts';
import type { Db } from '../platform/postgres/pool.ts';

/** A quarantined document, row or event, with the fields that all kinds have. */
export type QuarantineEntry = {
  readonly kind: QuarantineKind['name'];
  readonly table: string;
  readonly id: string;
  readonly reason: string;
  readonly message: string;
  /** Where the entry came from: the source object, file, bronze response or stream partition. */
  readonly key: string;
  /** The index, line or offset within the source. A string, because an offset can exceed 2^53. */
  readonly position: string;
  /** The byte at which a consolidated document is invalid. Null for the other kinds. */
  readonly faultAt: number | null;
  readonly runId: string | null;
  readonly quarantinedAt: string;
};

/** The number of a table's quarantine entries that share a reason. */
export type QuarantineCount = Pick<QuarantineEntry, 'kind' | 'table' | 'reason'> & {
  readonly entries: number;
  readonly newestAt: string;
};

const isoTime = (sql: string): string =>
  `strftime(make_timestamp(epoch_us(${sql})), '%Y-%m-%dT%H:%M:%S.%gZ')`;

const entryColumns = `id, reason, message, key, position::VARCHAR AS position, "faultAt"::DOUBLE AS "faultAt", "runId", ${isoTime('"quarantinedAt"')} AS "quarantinedAt"`;

/** An entry with the column at fault, if it has one, and the start of its content as text. */
export type QuarantineSample = QuarantineEntry & { readonly column: string | null; readonly content: string };

const maxSampleLength = 2_000;

export type QuarantineDeps = {
  readonly db: Db;
  readonly lake: Lake;
  /** `LASTRO_HOME`, for temporary files. */
  readonly home: string;
};

export type Quarantines = ReturnType<typeof openQuarantines>;

/**
 * Opens a reader for quarantines of all kinds. It finds them by their lake tables, so it includes those whose
 * pipeline or stream is no longer defined. It applies no access policy. DuckDB starts when the first entry is read.
 */
export const openQuarantines = ({ db, lake, home }: QuarantineDeps) => {
  const owned = new AsyncDisposableStack();
  const reader = openOnce(async () => {
    const session = owned.use(await openSession(lake, { temporaryParent: await workFolder(home) }));
    const files = await openLakeCache(lake, join(session.folder, 'cache'));
    return { session, files };
  });

  /**
   * Selects `columns` from the quarantine entries that match the filter and are still open. `rest` is SQL
   * appended to the query.
   */
  const select = async <Row>(
    quarantine: Quarantine,
    filter: EntryFilter,
    columns: string,
    rest: string,
  ): Promise<(Pick<QuarantineEntry, 'kind' | 'table'> & Row)[]> => {
    const deps = { pool: db, lake, ...(await reader()) };
    const found = await selectQuarantined<Row>(deps, quarantine, { columns, filter, rest });
    return found.map((row) => ({ kind: quarantine.kind.name, table: quarantine.table, ...row }));
  };

  return {
    /** Finds the quarantines of one table or of all tables, sorted by name. */
    find: async (only: { table?: string; kind?: string }): Promise<Quarantine[]> => {
      const wanted = only.table === undefined ? undefined : formatTableName(parseTableName(only.table));
      const found: Quarantine[] = [];
      for (const name of (await listTables(lake)).map(formatTableName).sort())
        for (const kind of Object.values(quarantineKinds)) {
          const { naming } = rawLayouts[kind.layout];
          const table = naming?.pattern.test(name) ? name.replace(naming.pattern, naming.of) : undefined;
          if (table === undefined || table !== (wanted ?? table) || kind.name !== (only.kind ?? kind.name))
            continue;
          const stored = await findReadableTable(lake, name);
          const columns = stored ? currentSchema(stored.metadata).fields.map((field) => field.name) : [];
          if (stored && kind.requiredColumns.every((column) => columns.includes(column)))
            found.push({ kind, table, stored });
        }
      return found;
    },
    hasTable: async (table: string): Promise<boolean> => (await findTable(lake, table)) !== null,
    count: (quarantine: Quarantine, filter: EntryFilter = {}): Promise<QuarantineCount[]> =>
      select<QuarantineCount>(
        quarantine,
        filter,
        `reason, count(*)::DOUBLE AS entries, ${isoTime('max("quarantinedAt")')} AS "newestAt"`,
        'GROUP BY reason ORDER BY reason',
      ),
    /** Lists the matching entries, oldest first. */
    list: (quarantine: Quarantine, filter: EntryFilter, limit: number): Promise<QuarantineEntry[]> =>
      select<QuarantineEntry>(
        quarantine,
        filter,
        entryColumns,
        `ORDER BY e."quarantinedAt", e.key, e.position, e.id LIMIT ${limit}`,
      ),
    ids: async (quarantine: Quarantine, filter: EntryFilter): Promise<string[]> => {
      const found = await select<{ id: string }>(quarantine, filter, 'DISTINCT id', 'ORDER BY id');
      return found.map(({ id }) => id);
    },
    /** Lists the matching entries for display, newest first. */
    sample: async (
      quarantine: Quarantine,
      filter: EntryFilter,
      limit: number,
    ): Promise<QuarantineSample[]> => {
      // Base64 takes four characters for three bytes, and the content need not be valid UTF-8.
      const start = `left(coalesce(to_base64(content), ''), ${Math.ceil(maxSampleLength / 3) * 4})`;
      const found = await select<QuarantineSample>(
        quarantine,
        filter,
        `${entryColumns}, "column", ${start} AS content`,
        `ORDER BY e."quarantinedAt" DESC, e.key, e.position, e.id LIMIT ${limit}`,
      );
      return found.map((entry) => ({ ...entry, content: Buffer.from(entry.content, 'base64').toString() }));
    },
    /** Reads one entry with its original bytes. Returns undefined if it does not exist. */
    read: async (quarantine: Quarantine, filter: EntryFilter & { id: string }) => {
      const columns = `${entryColumns}, coalesce(to_base64(content), '') AS "contentBase64"`;
      return (
        await select<QuarantineEntry & { contentBase64: string }>(quarantine, filter, columns, 'LIMIT 1')
      )[0];
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
};
