import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import type { RowObject } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { showReferences } from '../../platform/privacy/screening.ts';
import { maskText } from '../../shared/mask.ts';
import { counted } from '../../shared/wording/counted.ts';
import {
  type Comparison,
  compareWithSource,
  type DifferenceKind,
  differenceKinds,
  explainMissingColumns,
} from '../compare/compare.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { returnsChanges } from '../definition/windows.ts';
import { passSourceChecks } from '../quality/outcomes.ts';
import { pipelineNamed } from '../registry.ts';
import { withSession } from '../session.ts';
import { withDeps } from './run.ts';

/** Formats the first of `count` keys, as in `id 3, 7, …`. A CPF is masked, since the output may reach a log. */
export const showKeys = (keys: readonly RowObject[], count: number): string => {
  const tuple = (values: readonly unknown[]): string =>
    values.length === 1 ? String(values[0]) : `(${values.join(', ')})`;
  const values = [...keys.map((key) => tuple(Object.values(key))), ...(count > keys.length ? ['…'] : [])];
  return maskText(`${tuple(Object.keys(keys[0] ?? {}))} ${values.join(', ')}`);
};

const showFigures = ({ rows, sums }: Comparison): string[] => {
  const table = [
    ['', 'source', 'silver'],
    ['rows', String(rows.source), String(rows.silver)],
    ...sums.map(({ column, source, silver }) => [`sum of ${column}`, source ?? 'null', silver ?? 'null']),
  ];
  const width = (at: number): number => Math.max(...table.map((row) => row[at]?.length ?? 0));
  return table.map((row) =>
    row.map((cell, at) => (at === 0 ? cell.padEnd(width(at)) : cell.padStart(width(at)))).join('  '),
  );
};

const advice = (pipeline: Pipeline, { differences }: Comparison): string[] => {
  const { name } = pipeline;
  const { missing, extra, changed, rejected, pending } = differences;
  const isStale = missing.count + extra.count + changed.count > 0;
  const lines = rejected.count > 0 ? [`for the reasons: lastro pipeline quarantine ${name}`] : [];

  if (isStale && returnsChanges(pipeline))
    lines.push(
      `to correct silver: lastro pipeline backfill ${name}${extra.count > 0 ? ' --remove-missing' : ''}`,
    );
  else if (extra.count > 0)
    lines.push(
      `to correct silver: lastro pipeline run ${name} --refill (if most rows are gone, add --max-shrink 100%)`,
    );
  else if (isStale || pending.count > 0) lines.push(`to load them now: lastro pipeline run ${name} --refill`);
  return lines;
};

const showComparison = (pipeline: Pipeline, comparison: Comparison): string => {
  const labels: Record<DifferenceKind, string> = {
    missing: 'only at the source',
    extra: 'only in silver',
    changed: `with other values in ${comparison.changedColumns.join(', ')}`,
    rejected: 'rejected by the definition, and not in the sums of the source',
    pending: 'changed since the last run',
  };
  const differences = differenceKinds.flatMap((kind) => {
    const { count, keys } = comparison.differences[kind];
    return count === 0 ? [] : [`${counted(count, 'row')} ${labels[kind]}: ${showKeys(keys, count)}`];
  });
  const { erased } = comparison;
  if (erased)
    differences.push(
      `${counted(erased.count, 'row')} not compared, as erased before (${showReferences(erased.references)})`,
    );

  const verdict = `silver.${pipeline.name} ${comparison.isEqual ? 'equals' : 'differs from'} its source`;
  const details = [...showFigures(comparison), ...differences, ...advice(pipeline, comparison)];
  return [verdict, ...details].join('\n  ');
};

/** `lastro pipeline compare` */
export const compareCommand = (
  context: CliContext,
  name: string,
  { json }: { json?: boolean },
): Promise<void> =>
  withDeps(context, async (deps) => {
    const pipeline = pipelineNamed(deps.catalogue, name);
    const comparison = await withSession(deps, (session) =>
      compareWithSource({ ...deps, session }, pipeline, context.signal),
    );

    const rows = Object.values(comparison.differences).reduce((sum, { count }) => sum + count, 0);
    const passesCheck =
      rows === comparison.differences.pending.count && comparison.missingColumns.length === 0;
    if (passesCheck) await passSourceChecks(deps.pool, pipeline);

    await writeOutput(context, json, comparison, showComparison(pipeline, comparison));
    if (comparison.isEqual) return;

    const problems = [
      rows > 0 && `differences in ${counted(rows, 'row')}`,
      explainMissingColumns(comparison),
    ];
    throw new ExpectedError(`${name}: ${problems.filter(Boolean).join('; ')}`, 1);
  });
