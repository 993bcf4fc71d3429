import { join } from 'node:path';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { formatBrokenFile } from '../../platform/cli/declared-files.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import type { Config } from '../../platform/config.ts';
import type { DuckSession } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { orderGold, requireGold } from '../gold/gold.ts';
import { lineageText } from '../lineage/lineage-text.ts';
import { locationsOf, runEvent } from '../lineage/openlineage.ts';
import { type DerivedTable, lineageOf, pipelineLineage } from '../lineage/pipeline-lineage.ts';
import { pipelineTables } from '../pipeline-tables.ts';
import { loadPipelines } from '../registry.ts';
import { withSession } from '../session.ts';
import { print } from './run.ts';

/** Returns the derived tables of all kinds, in dependency order. */
export type LoadDerived = (
  config: Config,
  session: DuckSession,
  pipelines: readonly Pipeline[],
) => Promise<DerivedTable[]>;

/** `lastro pipeline lineage` */
export const lineageCommand = async (
  context: CliContext,
  name: string,
  { json, openlineage }: { json?: boolean; openlineage?: boolean },
  loadDerived?: LoadDerived,
): Promise<void> => {
  const config = context.config();
  const { listed, broken } = await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME);
  for (const each of broken) context.stderr.write(`${formatBrokenFile(each)}\n`);
  const pipelines = listed.map(({ pipeline }) => pipeline);
  const stagingFolder = join(await workFolder(config.LASTRO_HOME), 'pipelines');
  const all = await withSession({ stagingFolder }, async (session) => {
    const { connection } = session;
    const owner = pipelines.find(({ gold = [] }) => gold.some((table) => `gold.${table.name}` === name));
    requireGold(await orderGold(connection, pipelines), owner ?? { name });

    const isOwn = owner !== undefined || pipelines.some((each) => pipelineTables(each.name).includes(name));
    const withoutOthers = (error: unknown): undefined => {
      if (!isOwn || !(error instanceof ExpectedError)) throw error;
      context.stderr.write(`Only pipelines were traced: ${error.message}\n`);
    };

    const isTable = name.includes('.');
    const derived = isTable
      ? await loadDerived?.(config, session, pipelines).catch(withoutOthers)
      : undefined;
    const datasets = await pipelineLineage(connection, pipelines, derived);

    const needed = [name, ...lineageOf(datasets, name).flatMap(({ reads }) => reads)];
    for (const { table, fault } of derived ?? []) {
      if (fault !== undefined && table === name) throw new ExpectedError(fault);
      if (fault !== undefined && needed.includes(table))
        context.stderr.write(`${table} was not traced: ${fault}\n`);
    }
    return datasets;
  });
  const datasets = lineageOf(all, name);
  if (datasets.length === 0) {
    const names = pipelines.map((pipeline) => pipeline.name).join(', ');
    throw new ExpectedError(
      `expected a pipeline (${names}) or a table such as gold.selic_mensal, found ${name}`,
    );
  }
  if (openlineage) {
    const lake = config.OBJECT_STORE ?? `file://${join(config.LASTRO_HOME, 'store')}`;
    const places = locationsOf(lake, pipelines, context.env);
    const at = new Date();
    const events = datasets
      .filter(({ layer }) => layer !== 'source')
      .map((output) =>
        runEvent({ eventType: 'COMPLETE', at, runId: `declared ${name}`, output }, all, places),
      );
    return print(context, events.map((event) => JSON.stringify(event)).join('\n'));
  }
  await writeOutput(context, json, datasets, lineageText(datasets));
};
