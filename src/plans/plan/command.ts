import { basename } from 'node:path';
import { scheduledConsolidations } from '../../consolidate/consolidate.ts';
import { buildDiagram, readStoredLake } from '../../flows/flows.ts';
import {
  configuredPolicies,
  findUndeclared,
  openSession,
  printDraftQuery,
  undeclaredNotice,
} from '../../lake/lake.ts';
import { openCommandDeps } from '../../pipelines/pipelines.ts';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { type BrokenFile, formatBrokenFile } from '../../platform/cli/declared-files.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { noticeTexts } from '../../shared/notice.ts';
import { removedTables } from '../../transforms/transforms.ts';
import { definitionWarnings } from '../warnings/warnings.ts';
import { isUnplanned, type PlannedTable, planLake } from './plan.ts';
import { planMarkdown, planText } from './text.ts';

export type PlanOptions = { readonly sql?: string; readonly markdown?: boolean; readonly json?: boolean };

const brokenPipeline = (broken: BrokenFile): PlannedTable => ({
  table: basename(broken.file),
  state: 'failed',
  reason: 'invalid definition',
  wasStale: false,
  detail: formatBrokenFile(broken),
});

/** `lastro plan` */
export const planCommand = (context: CliContext, { sql, markdown, json }: PlanOptions): Promise<void> =>
  withOpened(openCommandDeps(context), async (deps) => {
    const config = context.config();
    const { listed, broken } = deps.catalogue;
    const folder = config.LASTRO_TRANSFORMS;
    const consolidations = await scheduledConsolidations(deps.pool, config);

    const isConfigured =
      config.LASTRO_CONFIG ?? folder ?? config.LASTRO_PIPELINES ?? config.LASTRO_CONSOLIDATIONS;
    if (!isConfigured && consolidations.length === 0 && !listed.some(({ own }) => own))
      throw new ExpectedError(
        'no definitions to plan: set LASTRO_CONFIG to their folder; see docs/data/changes.md',
      );

    await using session = await openSession(deps.lake, { temporaryParent: deps.stagingFolder });
    const builtIn = listed.flatMap(({ own, pipeline }) => (own ? [] : pipeline.name));
    const { signal, env } = context;
    const plan = await planLake({
      ...deps,
      session,
      folder,
      consolidations,
      builtIn,
      removed: await removedTables({ ...deps, config, env, standpoint: 'plan' }),
      signal,
      hidesRows: markdown,
    });

    const tables = [...broken.map(brokenPipeline), ...plan.tables];
    if (tables.some(({ state }) => state === 'failed')) context.setExitCode(1);
    if (sql === undefined) {
      const undeclared = await findUndeclared(deps.lake, await configuredPolicies(config, deps.pool));
      const warnings = noticeTexts([
        ...(await definitionWarnings({ config, env, stored: deps })),
        ...undeclared.map(undeclaredNotice),
      ]);
      const stored = markdown && (await readStoredLake({ db: deps.pool, lake: deps.lake }));
      const text = stored
        ? planMarkdown(tables, warnings, buildDiagram(plan.graph, stored))
        : planText(tables, warnings);
      return await writeOutput(context, json, { tables, ...(warnings.length > 0 && { warnings }) }, text);
    }

    for (const { table, detail, notes } of tables.filter(
      (each) => each.state === 'failed' || isUnplanned(each),
    ))
      context.stderr.write(`${table}: ${detail ?? notes?.join('; ')}\n`);
    await printDraftQuery(context, plan.draft, { sql, json, unplanned: plan.unplanned });
  });
