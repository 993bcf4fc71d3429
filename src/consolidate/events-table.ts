/** Creates an events table, and keeps in its properties how its files are read. */
import { autoCompactionProperty, ensureTable, setProperties, type Table } from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import { formatProperty, type InputFormat, storedFormat } from './input-format.ts';
import { schemaProperty } from './remembered.ts';
import type { ConsolidateDeps, ConsolidateRequest } from './request.ts';
import { changedFilesProperty } from './writing/changed-files.ts';
import { defaultPartitionBy, eventColumns, quarantineColumns, quarantineTable } from './writing/tables.ts';

/** A table without this property was created when `.bin` files were ignored, and its source may have unwanted ones. */
const readBinProperty = 'lastro.read-bin';

export const readsBin = ({ metadata }: Table): boolean => metadata.properties[readBinProperty] === 'true';

/** @throws ExpectedError if the request's format differs from the one in which the table's files were read */
export const chooseFormat = async (
  pool: ConsolidateDeps['pool'],
  { table: name, format }: ConsolidateRequest,
  table: Table | null,
): Promise<InputFormat | undefined> => {
  const stored = storedFormat(table);
  if (format === undefined || format === stored) return stored;

  const { rowCount } = await pool.query('SELECT FROM consolidated_objects WHERE table_name = $1 LIMIT 1', [
    name,
  ]);
  if (!rowCount) return format;
  throw new ExpectedError(
    `${name} has files that were read without --format; use another table, or roll back its runs first`,
  );
};

/** Creates the events table and its quarantine if they do not exist, and returns the former. */
export const prepareTables = async (
  { lake, pool, schemas }: ConsolidateDeps,
  request: ConsolidateRequest,
): Promise<Table> => {
  const { table: name, partitionBy = defaultPartitionBy, readBin } = request;
  const events = await ensureTable(lake, name, {
    owner: 'consolidation',
    columns: eventColumns,
    partitionBy,
    properties: { [autoCompactionProperty]: 'true', [readBinProperty]: 'true' },
  });
  await ensureTable(lake, quarantineTable(name), {
    owner: 'consolidation',
    columns: quarantineColumns,
    partitionBy: [{ column: 'quarantined_at', transform: 'month' }],
  });

  const format = await chooseFormat(pool, request, events);
  if (format && schemas)
    throw new ExpectedError(`--schema does not apply to the format ${format}; remove it`);

  const stated = {
    [formatProperty]: format,
    [readBinProperty]: readBin ? 'true' : undefined,
    [schemaProperty]: request.schemaPath,
    [changedFilesProperty]: request.changedFiles,
  };
  const changes = Object.entries(stated).flatMap(([property, value]) =>
    value === undefined || value === (events.metadata.properties[property] ?? null)
      ? []
      : [[property, value] as const],
  );
  return changes.length > 0 ? setProperties(lake, name, Object.fromEntries(changes)) : events;
};
