import type { Pool } from 'pg';
import { accessFindings } from '../plan/access.ts';
import { readTargetVersion } from '../plan/collation-advice.ts';
import { type DesignOptions, designMigration } from '../plan/design.ts';
import { differs, type Finding, type Item } from '../plan/finding.ts';
import { findingsOf } from '../plan/findings.ts';
import type { SourceModel } from '../plan/model.ts';
import type { Plan } from '../plan/plan-file.ts';
import { codePointOrder, sortOrderAdvice, sortsByCodePoint, usesDatabaseOrder } from '../plan/sort-order.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { type Language, usEnglish } from '../tsql/language.ts';
import { rehearse } from './rehearse.ts';
import { assessRows } from './rows.ts';
import { countViolations } from './violations.ts';

export type Assessment = {
  readonly server: string;
  readonly database: string;
  /** The settings with which the source was read. */
  readonly language: Language;
  /** Number of tables in the plan. */
  readonly tables: number;
  readonly views: number;
  /** Estimated total row count. */
  readonly rows: number;
  /** What the stand-in skipped or guessed in its script. */
  readonly caveats?: readonly string[];
  /** The major version of the PostgreSQL that was assessed, if there was one. */
  readonly targetVersion?: number;
  readonly findings: readonly Finding[];
  /** Every object of the source database, and whether it is migrated, needs manual work or is left behind. */
  readonly inventory: readonly Pick<Item, 'kind' | 'name' | 'status'>[];
  /** Counts of the statements, expressions and views tested on the target; null if there is no target. */
  readonly rehearsal: {
    readonly statements: number;
    readonly expressions: number;
    readonly views: number;
  } | null;
  /** The largest value of a large-object type, for the LOB limit of AWS DMS. */
  readonly maxLobKb: number;
  /** Number of `bit` columns that become booleans. */
  readonly bitColumns: number;
};

export const countBitColumns = ({ tables, views }: Plan): number =>
  [...tables, ...views]
    .flatMap(({ columns }) => columns)
    .filter(({ type, targetType }) => type === 'bit' && targetType === 'boolean').length;

/** Finds the obstacles between a source and PostgreSQL. Neither database is changed. `progress` receives row counts. */
export const assess = async (
  {
    server,
    target,
    progress,
  }: { server: SqlServer; target: Pool | undefined; progress: (rows: number) => void },
  model: SourceModel,
  options: DesignOptions,
): Promise<Assessment> => {
  const design = designMigration(model, options);
  const targetVersion = target && (await readTargetVersion(target));
  const findings = [
    ...accessFindings(design.plan, model),
    ...(await countViolations(server, design, findingsOf(design, model, targetVersion))),
  ];
  if (usesDatabaseOrder(design) && (!target || (await sortsByCodePoint(target))))
    findings.push(differs(`sort-order:${model.database}`, codePointOrder, sortOrderAdvice(targetVersion)));

  let lobBytes = 0;
  for (const table of design.tables.filter(({ source }) => !source.isUnreadable)) {
    const found = await assessRows(server, table, progress);
    findings.push(...found.findings);
    lobBytes = Math.max(lobBytes, found.lobBytes);
  }
  const rehearsal = target && (await rehearse(target, server, model, design));
  findings.push(...(rehearsal?.findings ?? []));
  const ids = new Set(findings.map(({ id }) => id));
  return {
    ...{ server: model.server, database: model.database, language: options.language ?? usEnglish },
    ...{ tables: design.plan.tables.length, views: design.plan.views.length },
    rows: design.tables.reduce((sum, { source }) => sum + source.rows, 0),
    ...(model.caveats?.length ? { caveats: model.caveats } : {}),
    ...(targetVersion !== undefined && { targetVersion }),
    findings,
    inventory: design.items.map(({ kind, name, status }) => ({
      ...{ kind, name },
      status: ids.has(`rejected:${name}`) || ids.has(`evaluation:${name}`) ? 'manual' : status,
    })),
    rehearsal: rehearsal
      ? { statements: rehearsal.statements, expressions: rehearsal.expressions, views: rehearsal.views }
      : null,
    maxLobKb: Math.ceil(lobBytes / 1_024),
    bitColumns: countBitColumns(design.plan),
  };
};
