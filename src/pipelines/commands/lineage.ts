import { join } from 'node:path';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { formatBrokenFile } from '../../platform/cli/declared-files.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { goldGraph, requireGold } from '../gold/gold-graph.ts';
import { lineageText } from '../lineage/lineage-text.ts';
import { locationsOf, runEvent } from '../lineage/openlineage.ts';
import { lineageOf, pipelineLineage } from '../lineage/pipeline-lineage.ts';
import { loadPipelines } from '../registry.ts';
import { withSession } from '../session.ts';
import { print } from './run.ts';

/** `lastro pipeline lineage` */
export const lineageCommand = async (
  context: CliContext,
  name: string,
  { json, openlineage }: { json?: boolean; openlineage?: boolean },
): Promise<void> => {
  const config = context.config();
  const { listed, broken } = await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME);
  for (const each of broken) context.stderr.write(`${formatBrokenFile(each)}\n`);
  const pipelines = listed.map(({ pipeline }) => pipeline);
  const stagingFolder = join(await workFolder(config.LASTRO_HOME), 'pipelines');
  const all = await withSession({ stagingFolder }, async ({ connection }) => {
    const owner = pipelines.find(({ gold = [] }) => gold.some((table) => `gold.${table.name}` === name));
    requireGold(await goldGraph(connection, pipelines), owner ?? { name });
    return pipelineLineage(connection, pipelines);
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
