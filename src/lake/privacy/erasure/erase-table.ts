import type { Pool } from 'pg';
import { allRows } from '../../../platform/duckdb/session.ts';
import { commit } from '../../commit.ts';
import { erasedProperty } from '../../iceberg/governance.ts';
import type { DataFile, LiveFile } from '../../iceberg/manifests/data-file.ts';
import { planFiles, type ScanFile, type ScanPlan } from '../../iceberg/scan/scan.ts';
import type { Table } from '../../iceberg/table.ts';
import { loadTable } from '../../iceberg/tables.ts';
import { type RewriteDeps, retryConflicts } from '../../maintenance/compact.ts';
import { countRows, eachFileWith, filesWith } from '../../maintenance/matching-files.ts';
import { writeDataFiles } from '../../parquet/writer.ts';
import { scanPlan } from '../../scan.ts';
import { mentionSql, rowMentionSql } from './mentions.ts';
import { type ResponseEdit, stageResponses } from './responses.ts';
import type { ErasureRequest, RowRule } from './rules.ts';

export type ErasureDeps = RewriteDeps & { readonly pool: Pool };

export type TableRule = RowRule & {
  /** If set, matching bronze rows are not deleted; this function edits the API response stored in each. */
  readonly edit?: ResponseEdit;
  /**
   * A SQL condition that selects the rows to examine for the person's data. Default: the rows that contain
   * their CPF.
   */
  readonly finds?: string;
};

/**
 * Rows that still contain the person's data after an erasure. `until`: when the last retention period ends, or
 * null if that is unknown for any of them.
 */
export type Left = {
  readonly ground: 'legal_hold' | 'retention' | 'undecided' | 'undeclared' | 'deleted_rows';
  /** For `undecided`: why the erasure cannot tell what to do with them. */
  readonly doubt?: string;
  readonly rows: number;
  readonly columns: readonly string[];
  readonly until: string | null;
  /** The ids of the legal holds that keep them. */
  readonly holds?: readonly string[];
  /** The legal ground that the table declares for retaining these rows. It takes precedence over `ground`. */
  readonly keptOn?: string;
};

export const isKeptOnGround = ({ keptOn }: Pick<Left, 'keptOn'>): boolean => keptOn !== undefined;

export type TableOutcome = {
  readonly rows: number;
  readonly files: number;
  /** The columns that contained the person's data before the erasure. */
  readonly columns: readonly string[];
  readonly left: readonly Left[];
};

/**
 * Returns SQL for a file's rows after the rule is applied, and the number of changed rows. Undefined if the
 * file is unchanged.
 */
const erasedRows = async (
  { session }: ErasureDeps,
  relation: string,
  { erasable, deleted, replacements, edit }: TableRule,
): Promise<{ select: string; rows: number } | undefined> => {
  if (edit) {
    const staged = await stageResponses(session, { relation, condition: erasable }, edit);
    return staged.rows === 0 ? undefined : staged;
  }
  const [counted] = await allRows(
    session.connection,
    `SELECT count(*) AS n FROM ${relation} WHERE ${erasable}`,
  );
  const replace = replacements.length > 0 ? ` REPLACE (${replacements.join(', ')})` : '';
  return {
    select: `(SELECT *${replace} FROM ${relation} WHERE NOT ${deleted})`,
    rows: Number(counted?.['n']),
  };
};

/** Counts the person's remaining rows in a relation, grouped by the reason for keeping them. */
const leftIn = async (
  { session }: ErasureDeps,
  { relation, schema }: { relation: string; schema: ScanPlan['schema'] },
  rule: TableRule | undefined,
  { cpf, finds }: { cpf: string; finds: string },
): Promise<Left[]> => {
  const { held = 'false', heldBy = 'NULL::VARCHAR', retained = 'false', until = 'NULL' } = rule ?? {};
  const doubt = rule?.doubt ?? 'NULL::VARCHAR';
  const found = await allRows(
    session.connection,
    `SELECT CASE WHEN ${held} THEN 'legal_hold' WHEN ${retained} THEN 'retention'
         WHEN ${doubt} IS NOT NULL THEN 'undecided' ELSE 'undeclared' END AS __ground,
       ${rule?.keptOn ?? 'NULL::VARCHAR'} AS __kept_on, min(${doubt}) AS __doubt,
       count(*) AS __rows, nullif(max(${until})::VARCHAR, 'infinity') AS __until, string_agg(DISTINCT ${heldBy}, chr(10)) AS __holds,
       ${schema.fields.map((field, at) => `bool_or(${mentionSql(field, cpf)}) AS __c${at}`).join(', ')}
     FROM ${relation} WHERE ${finds} GROUP BY 1, 2`,
  );
  return found.map((row) => ({
    ground: row['__ground'] as Left['ground'],
    ...(row['__kept_on'] !== null && { keptOn: String(row['__kept_on']) }),
    ...(row['__ground'] === 'undecided' && { doubt: String(row['__doubt']) }),
    rows: Number(row['__rows']),
    columns: schema.fields.flatMap(({ name }, at) => (row[`__c${at}`] === true ? [name] : [])),
    until: row['__ground'] === 'retention' ? (row['__until'] as string | null) : null,
    ...(row['__ground'] === 'legal_hold' && { holds: String(row['__holds']).split('\n') }),
  }));
};

const merged = (left: readonly Left[]): Left[] =>
  [...Map.groupBy(left, ({ ground, keptOn }) => `${ground} ${keptOn}`).values()].map((each) => ({
    ...(each[0] as Left),
    rows: each.reduce((sum, { rows }) => sum + rows, 0),
    columns: [...new Set(each.flatMap(({ columns }) => columns))],
    until: each.some(({ until }) => until === null)
      ? null
      : (each
          .map(({ until }) => until)
          .sort()
          .at(-1) ?? null),
    ...(each[0]?.ground === 'legal_hold' && { holds: [...new Set(each.flatMap(({ holds = [] }) => holds))] }),
  }));

/** Combines the outcomes of two erasures from the same table. */
export const combined = (first: TableOutcome | undefined, second: TableOutcome): TableOutcome =>
  first
    ? {
        rows: first.rows + second.rows,
        files: first.files + second.files,
        columns: [...new Set([...first.columns, ...second.columns])],
        left: merged([...first.left, ...second.left]),
      }
    : second;

/**
 * Searches a table's current files for the person, and rewrites those that the rule changes, one at a time, in one
 * commit. Without a rule it only searches.
 * @throws TableConflictError if other writers replaced the same files three times
 */
export const eraseTable = (
  deps: ErasureDeps,
  name: string,
  rule: TableRule | undefined,
  { cpf, at, dryRun }: ErasureRequest & { readonly dryRun: boolean },
  sought: Sought = cpf,
): Promise<TableOutcome> =>
  retryConflicts(async () => {
    const table = await loadTable(deps.lake, name);
    const plan = await planFiles(deps.lake, table);
    const { schema } = plan;
    const finds = rule?.finds ?? soughtSql(plan, sought);
    const [replace, written, before, left]: [LiveFile[], DataFile[], Left[], Left[]] = [[], [], [], []];
    let rows = 0;
    for await (const hit of eachFileWith(deps, plan, finds)) {
      using old = await scanPlan(deps, { ...plan, files: [hit] });
      const found = await leftIn(deps, { relation: old.relation, schema }, rule, { cpf, finds });
      before.push(...found);
      // If the person's rows in a file are all marked as deleted already, rewriting the file loses no live
      // data.
      const isRewritten =
        rule && (found.length === 0 || (await filesWith(deps, old.plan, rule.erasable)).length > 0);
      const erased = isRewritten ? await erasedRows(deps, old.relation, rule) : undefined;
      if (!erased) {
        left.push(
          ...(found.length > 0
            ? found
            : [{ ground: 'deleted_rows', rows: 0, columns: [], until: null } as const]),
        );
        continue;
      }
      rows += erased.rows;
      replace.push(hit.file);
      left.push(...(await leftIn(deps, { relation: erased.select, schema }, rule, { cpf, finds })));
      if (!dryRun) written.push(...(await writeDataFiles(deps, table, erased.select)));
    }
    if (!dryRun && replace.length > 0) {
      const properties = { [erasedProperty]: at.toISOString() };
      await commit(deps, { fence: 'none' }, [
        { table, replace, with: written, forgetBounds: true, properties, summary: properties },
      ]);
    }
    const columns = [...new Set(before.flatMap((each) => each.columns))];
    return { rows, files: replace.length, columns, left: merged(left) };
  });

/** What to search a snapshot for: a CPF, or a function that builds a SQL condition for the person's rows. */
type Sought = string | ((plan: ScanPlan) => string);

const soughtSql = (plan: ScanPlan, sought: Sought): string =>
  typeof sought === 'string' ? rowMentionSql(plan, sought) : sought(plan);

/**
 * Returns the branches and tags whose snapshots contain the person's rows, with the row counts. For example,
 * a credit model uses a tag to preserve its data.
 */
export const pinsOf = async (deps: ErasureDeps, table: Table, sought: Sought) => {
  const pins: { ref: string; rows: number }[] = [];
  for (const ref of Object.keys(table.metadata.refs).filter((name) => name !== 'main')) {
    const plan = await planFiles(deps.lake, table, { ref });
    const files = await filesWith(deps, plan, soughtSql(plan, sought));
    const [rows = 0] = await countRows(deps, { ...plan, files }, [soughtSql(plan, sought)]);
    if (files.length > 0) pins.push({ ref, rows });
  }
  return pins;
};

/**
 * Whether the person appears in a file that only earlier snapshots reference, which a rollback could restore.
 */
export const isInEarlierSnapshots = async (
  deps: ErasureDeps,
  table: Table,
  sought: Sought,
): Promise<boolean> => {
  const seen = new Set((await planFiles(deps.lake, table)).files.map(({ file }) => file.path));
  const isNew = ({ file }: ScanFile): boolean => !seen.has(file.path) && Boolean(seen.add(file.path));
  for (const { 'snapshot-id': snapshotId } of table.metadata.snapshots) {
    const plan = await planFiles(deps.lake, table, { snapshotId });
    const files = plan.files.filter(isNew);
    if ((await filesWith(deps, { ...plan, files }, soughtSql(plan, sought))).length > 0) return true;
  }
  return false;
};
