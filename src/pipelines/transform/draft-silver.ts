import {
  addProtection,
  commitToDraft,
  type Draft,
  findTable,
  keepPersonal,
  withErasures,
} from '../../lake/lake.ts';
import type { Check, Pipeline } from '../definition/declaration.ts';
import { silverHash } from '../definition/fingerprints.ts';
import { allSets, type CaptureSet, waitingSets } from '../extract/capture-sets.ts';
import { goldInputs, untriedChecks } from '../quality/outcomes.ts';
import type { CheckResult } from '../quality/run-checks.ts';
import { hasNewOrder, isRedefined, readSilverState } from '../runs.ts';
import { masksOfNewColumns } from '../schema/personal-fields.ts';
import { ensureSilver, silverTable } from '../schema/silver-tables.ts';
import type { PipelineDeps } from '../types.ts';
import { readLines } from './2-select/lines.ts';
import { writeQuarantine } from './4-commit/quarantine.ts';
import type { BodyDeps } from './bodies.ts';
import { checkCommitted, quarantines, requireQuality, tablesOf } from './checks.ts';
import { withProposal } from './transform.ts';
import { clearWorkspace } from './workspace.ts';

/** Tells whether silver has been built, from another definition, and without some responses that bronze has. */
export const silverStatus = async (
  { pool }: Pick<PipelineDeps, 'pool'>,
  pipeline: Pipeline,
): Promise<{ isBuilt: boolean; isChanged: boolean; isStale: boolean }> => {
  const state = await readSilverState(pool, pipeline.name);
  return {
    isBuilt: state !== undefined,
    isChanged: isRedefined(state, pipeline) || hasNewOrder(state, pipeline),
    isStale: (await waitingSets(pool, pipeline.name)).length > 0,
  };
};

type Request = Pick<PipelineDeps, 'clock' | 'failpoint'> &
  Pick<BodyDeps, 'responses'> & {
    /** Default: all that bronze has. */
    readonly sets?: readonly CaptureSet[];
  };

/** `warnings` names the checks that did not pass, and do not stop a run. */
export type DraftedSilver = { readonly quarantined: number; readonly failedChecks: readonly string[] };

/**
 * Rebuilds a pipeline's silver, history and quarantine tables in a draft.
 * @throws PipelineError if a run would fail
 */
export const draftSilver = async (
  draft: Draft,
  pipeline: Pipeline,
  request: Request,
): Promise<DraftedSilver> => {
  const sets = request.sets ?? (await allSets(draft.pool, pipeline.name));
  const deps = { ...draft, ...request, lake: withErasures(draft) };

  return withProposal(deps, pipeline, { sets, rebuild: true, reshape: true }, async ({ merged, checks }) => {
    for (const report of checks) requireQuality(pipeline, report);

    const tables = await ensureSilver(draft.lake, pipeline, merged.columns, true);
    const changes = (await merged.write(tables)).map(tables.withSchema);
    const codeHash = silverHash(pipeline);
    const quarantine = await writeQuarantine(deps, pipeline, tables.quarantine, merged, { sets, codeHash });

    await commitToDraft(draft, [...changes, { table: tables.quarantine, append: quarantine.add }]);

    const table = silverTable(pipeline.name);
    const stored = await findTable(draft.stored.lake, table);
    await keepPersonal(draft, table);
    if (stored) await addProtection(draft, { table, personal: masksOfNewColumns(pipeline, stored) });

    const failed = checks.flatMap(({ results }) => results).filter(({ outcome }) => outcome !== 'pass');
    return { quarantined: merged.counts.quarantined, failedChecks: failed.map(({ name }) => name) };
  });
};

type Drafted = Pick<PipelineDeps, 'clock'> & {
  /** The tables that the draft has changed, and those that it could not compute. */
  readonly rewritten: ReadonlySet<string>;
  readonly unplanned: ReadonlyMap<string, unknown>;
};

/** Runs on a finished draft the checks that `draftSilver` has not covered: edited ones, and those on changed gold. */
export const draftChecks = async (
  draft: Draft,
  pipeline: Pipeline,
  { clock, rewritten, unplanned }: Drafted,
): Promise<readonly CheckResult[]> => {
  const silver = silverTable(pipeline.name);
  const candidates = (pipeline.checks ?? []).filter(
    (check) => !quarantines(check) && check.kind !== 'source',
  );
  if (candidates.length === 0 || unplanned.has(silver) || !(await findTable(draft.lake, silver))) return [];

  const untried = await untriedChecks(draft.pool, pipeline);
  const isDue = (check: Check): boolean => {
    const gold = goldInputs(pipeline, check);
    if (rewritten.has(silver)) return gold.length > 0;
    return untried.includes(check) || gold.some((table) => rewritten.has(table));
  };

  const deps = { ...draft, clock };
  const checks: Check[] = [];
  for (const check of candidates.filter(isDue)) {
    const tables = [...(await tablesOf(deps, { checks: [check] }))];
    if (!tables.some((table) => unplanned.has(table))) checks.push(check);
  }
  return checks.length === 0 ? [] : (await checkCommitted(deps, pipeline, checks)).results;
};

/** Creates a pipeline's silver tables in an empty draft, with the columns that its definition gives and no rows. */
export const draftEmptySilver = async (draft: Draft, pipeline: Pipeline): Promise<void> => {
  try {
    const { columns } = await readLines(draft, pipeline, { sets: [], reshape: true });
    await ensureSilver(draft.lake, { ...pipeline, personal: undefined }, columns, true);
  } finally {
    await clearWorkspace(draft.session);
  }
};
