import { z } from 'zod';
import { ExpectedError } from '../platform/errors.ts';
import { pgCursorSource } from './cdc/pg-cursor.ts';
import { pgLogicalSource } from './cdc/pg-logical.ts';
import { databaseSource } from './database/database-source.ts';
import { sourceFields, sourceSlice } from './definition/column-rules.ts';
import { csvFile } from './definition/csv-file.ts';
import {
  type Gold,
  type Pipeline,
  type PipelineDeclaration,
  reservedColumns,
  type Secret,
  type SilverColumn,
} from './definition/declaration.ts';
import { goldErrors, shapeErrors } from './definition/declaration-schema.ts';
import { httpSourceErrors, requestSlices } from './definition/http-faults.ts';
import { type GoldInput, normalizeGold, normalizeInput, type PipelineShorthand } from './definition/input.ts';
import { likelyMistakes } from './definition/likely-mistakes.ts';
import { parentKeyErrors } from './definition/parent-key.ts';
import { markSecret } from './definition/secrets.ts';
import { readsFullLists, returnsChanges } from './definition/windows.ts';

const columnShape = /^[a-z][a-z0-9_]*$/;

const checkColumn = (declaration: PipelineDeclaration, name: string, column: SilverColumn): string[] => {
  const { silver, personal = {} } = declaration;
  const errors: string[] = [];

  if (!columnShape.test(name) || reservedColumns.includes(name)) {
    errors.push(
      `silver.columns.${name}: the name must have only lower-case letters, digits and _, and must not be one of ${reservedColumns.join(', ')}`,
    );
  }

  for (const field of sourceFields(silver, name).filter((each) => silver.ignore?.includes(each))) {
    errors.push(`silver.ignore: the column ${name} reads the field ${field}; remove one of the two`);
  }

  const slice = sourceSlice(column);
  const slices = requestSlices(declaration);
  const isInEverySlice = (key: string): boolean => slices.length > 0 && slices.every((each) => key in each);
  if (slice !== undefined && !isInEverySlice(slice)) {
    errors.push(`silver.columns.${name}: expected every slice to have ${JSON.stringify(slice)}`);
  }

  const isReadByErasure = name in personal || (silver.key.includes(name) && Object.keys(personal).length > 0);
  if (column.fallbackFrom && isReadByErasure) {
    errors.push(
      `silver.columns.${name}: erasure finds a personal column or its key in bronze by one name, so from cannot be a list; give each name a column of its own`,
    );
  }

  return errors;
};

const hasDuplicates = (values: readonly unknown[]): boolean => new Set(values).size < values.length;

const checkSilver = (declaration: PipelineDeclaration): string[] => {
  const { silver } = declaration;
  const { partition } = silver;
  const newest = silver.newest ?? [];
  const columns = Object.keys(silver.columns);
  const errors = Object.entries(silver.columns).flatMap(([name, column]) =>
    checkColumn(declaration, name, column),
  );

  if (silver.sql === undefined) {
    for (const column of [...silver.key, ...newest]) {
      if (columns.includes(column)) continue;
      errors.push(`silver: unknown column ${column}; the columns are ${columns.join(', ')}`);
    }
  } else if (!/\b_registro\b|\*/.test(silver.sql)) {
    errors.push('silver.sql: the query must select the column _registro');
  }

  if (silver.deletes?.all !== undefined) {
    const canOrderRows = newest.length > 0 && newest.every((column) => columns.includes(column));
    if (!canOrderRows || readsFullLists(declaration)) {
      errors.push(
        'silver.deletes.all: requires time windows (not full), and silver.newest with ' +
          'columns from silver.columns, to order rows before and after the deletion',
      );
    }
  }

  if (partition !== undefined && silver.sql === undefined && !columns.includes(partition.column)) {
    errors.push(
      `silver.partition: unknown column ${partition.column}; the columns are ${columns.join(', ')}`,
    );
  }

  return errors;
};

/**
 * Returns the errors where parts of a pipeline declaration do not fit together, which its schema cannot
 * detect.
 */
const checkConsistency = (declaration: PipelineDeclaration): string[] => {
  const { source, windows, gold = [] } = declaration;
  const slices = requestSlices(declaration);
  const errors = [...checkSilver(declaration), ...parentKeyErrors(declaration)];

  const isFull = 'full' in windows;
  if (!isFull && hasDuplicates(windows.map(({ every }) => every))) {
    errors.push('windows: a cadence is listed twice');
  }
  if (source.kind === 'stream' && (isFull || slices.length !== 0)) {
    errors.push('source: a stream needs time windows (not full) and cannot have slices');
  }
  if (source.kind === 'http') errors.push(...httpSourceErrors(source, declaration));

  const isTable = source.kind === 'custom' && source.readTable !== undefined;
  if (isTable && !returnsChanges(declaration) && !isFull) {
    errors.push("windows: a table without a cursor is read whole, so it needs { full: true, every: 'day' }");
  }

  for (const { kind, onFail } of declaration.checks ?? []) {
    const onlyWarns = (onFail ?? 'warn') === 'warn';
    if (kind === 'source' && !(isTable && onlyWarns)) {
      errors.push('checks: source needs a database table as the source, and can only warn');
    }

    const isRowLevel = ['not_null', 'accepted_values', 'range', 'reference'].includes(kind);
    if (onFail === 'quarantine' && !isRowLevel) {
      errors.push(`checks: ${kind} is not a row-level check and cannot quarantine; use warn or stop`);
    }
  }

  if (hasDuplicates(gold.map(({ name }) => name))) errors.push('gold: a name is used twice');
  errors.push(...checkFreshness(declaration));
  return errors;
};

const checkFreshness = ({ name, freshness, gold = [], silver }: PipelineDeclaration): string[] => {
  const own = [`silver.${name}`, ...gold.map((table) => `gold.${table.name}`)];
  const tables = freshness?.tables ?? [];

  const errors = tables.flatMap(({ table, column, by, except }) => {
    if (!own.includes(table)) {
      return [`freshness.tables: expected one of ${own.join(', ')}, found ${JSON.stringify(table)}`];
    }

    const hasDeclaredColumns = table === `silver.${name}` && silver.sql === undefined;
    const named = by === undefined ? [column] : [column, by];
    const unknown = named.filter((each) => hasDeclaredColumns && !(each in silver.columns));

    const tableErrors = unknown.map((each) => `freshness.tables.${table}: unknown column ${each}`);
    if (except !== undefined && by === undefined) {
      tableErrors.push(`freshness.tables.${table}.except: requires \`by\`, the column whose values it lists`);
    }
    return tableErrors;
  });

  if (hasDuplicates(tables.map(({ table }) => table))) {
    errors.push('freshness.tables: a table is listed twice');
  }
  return errors;
};

/**
 * Validates a declaration. A pipeline file exports the result as its default.
 * @throws ExpectedError listing all validation errors
 */
export const definePipeline = (input: PipelineShorthand): Pipeline => {
  const refuse = (errors: readonly string[]): void => {
    if (errors.length > 0) {
      const lines = errors.map((error) => `  ${error}`);
      throw new ExpectedError(`pipeline ${input.name} is not valid:\n${lines.join('\n')}`);
    }
  };

  const errors = shapeErrors(input);
  try {
    errors.push(...checkConsistency(normalizeInput(input)));
  } catch (error) {
    // Missing or malformed parts can make this check throw, but they are already reported as shape errors.
    if (errors.length === 0) throw error;
  }
  refuse(errors);

  const declaration = normalizeInput(input);
  const { source, silver } = declaration;
  const adapted = {
    ...declaration,
    source: (source.kind === 'custom' && source.forSilver?.(silver)) || source,
  };
  refuse(likelyMistakes(adapted));
  return { ...adapted, checked: true };
};

/** A value of a header or an object body, from the environment: `secret('BCB_TOKEN', 'Bearer ')`. */
export const secret = (name: string, prefix?: string): Secret => markSecret({ secret: name, prefix });

/**
 * Helpers passed to a pipeline file that cannot import from Lastro: `export default (kit) =>
 * kit.definePipeline({…})`.
 */
export type PipelineKit = {
  readonly definePipeline: typeof definePipeline;
  readonly secret: typeof secret;
  readonly csvFile: typeof csvFile;
  readonly databaseSource: typeof databaseSource;
  readonly pgCursorSource: typeof pgCursorSource;
  readonly pgLogicalSource: typeof pgLogicalSource;
  readonly z: typeof z;
};

export const pipelineKit: PipelineKit = {
  definePipeline,
  secret,
  csvFile,
  databaseSource,
  pgCursorSource,
  pgLogicalSource,
  z,
};

/**
 * Checks the definition of a SQL model that is kept apart from its pipeline, and returns it for the pipeline's `gold` list.
 * @throws ExpectedError naming everything that is wrong
 */
export const defineSqlModel = (model: GoldInput): Gold => {
  const errors = goldErrors(model);
  if (errors.length > 0) throw new ExpectedError(`SQL model ${model.name}:\n  ${errors.join('\n  ')}`);
  return normalizeGold(model);
};
