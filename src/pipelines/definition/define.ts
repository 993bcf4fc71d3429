import { z } from 'zod';
import { ExpectedError } from '../../platform/errors.ts';
import { pgCursorSource } from '../cdc/pg-cursor.ts';
import { pgLogicalSource } from '../cdc/pg-logical.ts';
import { databaseSource } from '../database/database-source.ts';
import { sourceFields, sourceSlice } from './column-rules.ts';
import { csvFile } from './csv-file.ts';
import {
  type Gold,
  type Pipeline,
  type PipelineDeclaration,
  reservedColumns,
  type Secret,
  type SilverColumn,
} from './declaration.ts';
import { goldErrors, shapeErrors } from './declaration-schema.ts';
import { httpSourceErrors, requestSlices } from './http-faults.ts';
import { normalizeInput, type PipelineInput } from './input.ts';
import { readsFullLists, returnsChanges } from './windows.ts';

const columnShape = /^[a-z][a-z0-9_]*$/;

const columnErrors = (declaration: PipelineDeclaration, name: string, column: SilverColumn): string[] => {
  const { silver, personal = {} } = declaration;
  const errors: string[] = [];

  if (!columnShape.test(name) || reservedColumns.includes(name))
    errors.push(
      `silver.columns.${name}: the name must have only lower-case letters, digits and _, and must not be one of ${reservedColumns.join(', ')}`,
    );

  for (const field of sourceFields(silver, name).filter((each) => silver.ignore?.includes(each)))
    errors.push(`silver.ignore: the column ${name} reads the field ${field}; remove one of the two`);

  const [slice, slices] = [sourceSlice(column), requestSlices(declaration)];
  if (slice !== undefined && !(slices.length > 0 && slices.every((each) => slice in each)))
    errors.push(`silver.columns.${name}: expected every slice to have ${JSON.stringify(slice)}`);

  const isReadByErasure = name in personal || (silver.key.includes(name) && Object.keys(personal).length > 0);
  if (column.fallbackFrom && isReadByErasure)
    errors.push(
      `silver.columns.${name}: erasure finds a personal column or its key in bronze by one name, so from cannot be a list; give each name a column of its own`,
    );
  return errors;
};

/**
 * Returns the errors where parts of a pipeline declaration do not fit together, which its schema cannot
 * detect.
 */
const consistencyErrors = (declaration: PipelineDeclaration): string[] => {
  const { source, silver, windows, gold = [] } = declaration;
  const slices = requestSlices(declaration);
  const errors: string[] = [];
  const expect = (holds: boolean, message: string): void => {
    if (!holds) errors.push(message);
  };
  const columns = Object.keys(silver.columns);
  errors.push(
    ...Object.entries(silver.columns).flatMap(([name, column]) => columnErrors(declaration, name, column)),
  );
  if (silver.sql === undefined) {
    for (const column of [...silver.key, ...(silver.newest ?? [])]) {
      expect(
        columns.includes(column),
        `silver: unknown column ${column}; the columns are ${columns.join(', ')}`,
      );
    }
  } else {
    expect(/\b_registro\b/.test(silver.sql), 'silver.sql: the query must select the column _registro');
  }
  if (silver.deletes?.all !== undefined) {
    const newest = silver.newest ?? [];
    expect(
      newest.length > 0 && newest.every((column) => columns.includes(column)) && !readsFullLists(declaration),
      'silver.deletes.all: requires time windows (not full), and silver.newest with ' +
        'columns from silver.columns, to order rows before and after the deletion',
    );
  }
  const { partition } = silver;
  expect(
    partition === undefined || silver.sql !== undefined || columns.includes(partition.column),
    `silver.partition: unknown column ${partition?.column}; the columns are ${columns.join(', ')}`,
  );
  if (!('full' in windows)) {
    expect(
      new Set(windows.map(({ every }) => every)).size === windows.length,
      'windows: a cadence is listed twice',
    );
  }
  expect(
    source.kind !== 'stream' || (!('full' in windows) && slices.length === 0),
    'source: a stream needs time windows (not full) and cannot have slices',
  );
  if (source.kind === 'http') errors.push(...httpSourceErrors(source, declaration));
  const isTable = source.kind === 'custom' && source.readTable !== undefined;
  expect(
    !isTable || returnsChanges(declaration) || 'full' in windows,
    "windows: a table without a cursor is read whole, so it needs { full: true, every: 'day' }",
  );
  for (const { kind, onFail } of declaration.checks ?? []) {
    expect(
      kind !== 'source' || (isTable && (onFail ?? 'warn') === 'warn'),
      'checks: source needs a database table as the source, and can only warn',
    );
    expect(
      onFail !== 'quarantine' || ['not_null', 'accepted_values', 'range', 'reference'].includes(kind),
      `checks: ${kind} is not a row-level check and cannot quarantine; use warn or stop`,
    );
  }
  expect(new Set(gold.map((table) => table.name)).size === gold.length, 'gold: a name is used twice');
  errors.push(...freshnessErrors(declaration));
  return errors;
};

const freshnessErrors = ({ name, freshness, gold = [], silver }: PipelineDeclaration): string[] => {
  const own = [`silver.${name}`, ...gold.map((table) => `gold.${table.name}`)];
  const tables = freshness?.tables ?? [];
  const errors = tables.flatMap(({ table, column, by, except }) => {
    if (!own.includes(table))
      return [`freshness.tables: expected one of ${own.join(', ')}, found ${JSON.stringify(table)}`];
    const unknown = [column, ...(by === undefined ? [] : [by])].filter(
      (each) => table === own[0] && silver.sql === undefined && !(each in silver.columns),
    );
    return [
      ...unknown.map((each) => `freshness.tables.${table}: unknown column ${each}`),
      ...(except !== undefined && by === undefined
        ? [`freshness.tables.${table}.except: requires \`by\`, the column whose values it lists`]
        : []),
    ];
  });
  const isOnce = new Set(tables.map(({ table }) => table)).size === tables.length;
  return isOnce ? errors : [...errors, 'freshness.tables: a table is listed twice'];
};

/**
 * Validates a declaration. A pipeline file exports the result as its default.
 * @throws ExpectedError listing all validation errors
 */
export const definePipeline = (input: PipelineInput): Pipeline => {
  const errors = shapeErrors(input);
  try {
    errors.push(...consistencyErrors(normalizeInput(input)));
  } catch (error) {
    // Missing or malformed parts can make this check throw, but they are already reported as shape errors.
    if (errors.length === 0) throw error;
  }
  if (errors.length > 0) {
    throw new ExpectedError(
      `pipeline ${input.name} is not valid:\n${errors.map((f) => `  ${f}`).join('\n')}`,
    );
  }

  const declaration = normalizeInput(input);
  const { source, silver } = declaration;
  return {
    ...declaration,
    source: (source.kind === 'custom' && source.forSilver?.(silver)) || source,
    checked: true,
  };
};

/** A header's value from the environment: `secret('BCB_TOKEN', 'Bearer ')`. */
export const secret = (name: string, prefix?: string): Secret => ({ secret: name, prefix });

/**
 * Helpers passed to a pipeline file that cannot import from Lastro: `export default (kit) =>
 * kit.definePipeline({…})`.
 */
export const pipelineKit = {
  definePipeline,
  secret,
  csvFile,
  databaseSource,
  pgCursorSource,
  pgLogicalSource,
  z,
} as const;

export type PipelineKit = typeof pipelineKit;

/**
 * Checks the definition of a SQL model that is kept apart from its pipeline, and returns it for the pipeline's `gold` list.
 * @throws ExpectedError naming everything that is wrong
 */
export const defineSqlModel = (model: Gold): Gold => {
  const errors = goldErrors(model);
  if (errors.length > 0) throw new ExpectedError(`SQL model ${model.name}:\n  ${errors.join('\n  ')}`);
  return model;
};
