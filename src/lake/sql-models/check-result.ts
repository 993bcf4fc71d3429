import { quoteName } from '../../platform/duckdb/session.ts';
import { messageOf } from '../../shared/errors.ts';
import { maskText } from '../../shared/mask.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import {
  ModelError,
  type SqlModel,
  StrayRowError,
  subquery,
  transformOwner,
} from '../model-registry/model.ts';
import { QueryError } from '../query/engine.ts';
import type { ModelResult, Part } from './result.ts';

/** The rows that the checks read in place of the computed ones. Each function returns a relation in parentheses. */
export type CheckScope = {
  /** All rows that the table would have, if only some partitions were computed. */
  readonly whole?: (() => Promise<string>) | undefined;
  /** The rows for the tests. Default: `whole`. */
  readonly tested?: (() => Promise<string>) | 'nothing' | undefined;
};

/** Formats a row's key for an error message. Its other columns are left out, because they may be personal. */
const keyOf = ({ key }: SqlModel, row: Record<string, unknown>): string => {
  const values = Object.entries(row).filter(([name]) => key.includes(name));
  return maskText(JSON.stringify(Object.fromEntries(values))).slice(0, 400);
};

const checkColumns = (model: SqlModel, { columns }: ModelResult): void => {
  const { key, personal = {}, incremental } = model;
  const named = new Set([...key, ...Object.keys(personal), ...(incremental ? [incremental.column] : [])]);

  const missing = [...named].filter((name) => !columns.some((column) => column.name === name));
  if (missing.length > 0)
    throw new ModelError(model, `expected the column ${missing.join(', ')} in its result`);
};

const checkKey = async (
  model: SqlModel,
  { relation, rows }: ModelResult,
  { whole }: CheckScope,
): Promise<void> => {
  const columns = model.key.map(quoteName);
  const keys = columns.join(', ');

  if (!model.allowNullKey) {
    const anyNull = columns.map((column) => `${column} IS NULL`).join(' OR ');
    const [keyless] = await rows(`SELECT ${keys} FROM ${relation} WHERE ${anyNull} LIMIT 1`);
    if (keyless) throw new ModelError(model, `its key is null in a row: ${keyOf(model, keyless)}`);
  }

  const { incremental } = model;
  const unique = incremental?.hasKeyByPartition
    ? [...new Set([...model.key, incremental.column])]
    : model.key;
  const isWithinPartition = incremental !== undefined && unique.includes(incremental.column);
  const checked = whole && !isWithinPartition ? await whole() : relation;
  const [twice] = await rows(
    `SELECT ${keys} FROM ${checked} AS checked GROUP BY ${unique.map(quoteName).join(', ')} HAVING count(*) > 1 LIMIT 1`,
  );
  if (twice) throw new ModelError(model, `its key is not unique: ${keyOf(model, twice)}`);
};

const runTests = async (
  model: SqlModel,
  { rows, tests = model.tests ?? [] }: ModelResult,
  { whole, tested = whole }: CheckScope,
): Promise<void> => {
  if (tested === 'nothing' || tests.length === 0) return;

  const scope = tested && `WITH lastro_tested AS ${await tested()}, result AS (SELECT * FROM lastro_tested) `;
  const failures: { label: string; text: string; key: string }[] = [];

  for (const { name, sql, reads, label = model.label } of tests) {
    const test = scope ? `${scope}SELECT * FROM ${subquery(sql)} AS scoped` : sql;
    const [row] = await rows(`SELECT * FROM ${subquery(test)} AS test LIMIT 1`, reads).catch(
      (error: unknown) => {
        if (error instanceof QueryError && error.fault === 'engine') throw error;
        throw new ModelError({ label }, `test "${name}" failed to run: ${messageOf(error)}`);
      },
    );
    if (!row) continue;

    // Only transforms report every failed test. Other models stop at the first, to keep their error message stable.
    const key = keyOf(model, row);
    if (model.owner !== transformOwner)
      throw new ModelError({ label }, `test "${name}" found a row${model.key.length > 0 ? `: ${key}` : ''}`);

    const [counted] = await rows(`SELECT count(*) AS n FROM ${subquery(test)} AS test`, reads);
    failures.push({ label, key, text: `test "${name}" found ${plainCount(Number(counted?.['n']), 'row')}` });
  }

  const [first, ...others] = failures;
  if (!first) return;

  // Put the example keys at the end. For alerts, `briefCause` removes everything from the first `{` to the last `}`, so
  // a test's name between two keys would be lost.
  const keys = [...new Set(failures.map(({ key }) => key))].filter((key) => key !== '{}');
  const examples = keys.length > 0 ? [`for example ${keys.join(', ')}`] : [];
  throw new ModelError(
    first,
    [first.text, ...others.map(({ label, text }) => `${label}: ${text}`), ...examples].join('; '),
  );
};

/** A model whose input was limited to some partitions must not return rows for others. */
const checkPartitions = async (
  model: SqlModel,
  { relation, rows }: ModelResult,
  part: Part,
): Promise<void> => {
  const { input, incremental } = model;
  if (!input || !incremental || !part.groups) return;

  const [stray] = await rows(
    `SELECT CAST(${quoteName(incremental.column)} AS VARCHAR) AS g FROM ${relation}
     WHERE NOT coalesce(${part.condition}, false) LIMIT 1`,
  );
  if (!stray) return;
  throw new StrayRowError(
    model,
    `expected only rows for ${part.groups.join(', ')} (the groups in ${input.name}), found a row for ${String(stray['g'])}: select ${incremental.column} from ${input.name}`,
  );
};

/**
 * Checks the result's columns, key and tests, and returns its row count.
 * @throws ModelError
 */
export const checkResult = async (
  model: SqlModel,
  result: ModelResult,
  part: Part | undefined,
  scope: CheckScope = {},
): Promise<number> => {
  checkColumns(model, result);
  if (model.key.length > 0) await checkKey(model, result, scope);
  await runTests(model, result, scope);
  if (part) await checkPartitions(model, result, part);
  if (result.count !== undefined) return result.count;

  const [counted] = await result.rows(`SELECT count(*) AS n FROM ${result.relation}`);
  return Number(counted?.['n']);
};
