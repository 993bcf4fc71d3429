import { join } from 'node:path';
import { type LakeEngine, openConfiguredLake, openEngine, openLakeCache } from '../lake/lake.ts';
import type { CliContext } from '../platform/cli/context.ts';
import { formatBrokenFile } from '../platform/cli/declared-files.ts';
import { workFolder } from '../platform/cli/temp-dir.ts';
import { connectionsOf } from '../platform/connections/connections.ts';
import { commandAssistance } from '../platform/jobs/assistance.ts';
import { printNotices } from '../shared/notice.ts';
import { openTransport } from './extract/http.ts';
import { type Catalogue, loadPipelines } from './registry.ts';
import { pipelineAssist } from './runs.ts';
import type { PipelineDeps } from './types.ts';

export type CommandDeps = PipelineDeps & {
  readonly catalogue: Catalogue;
  readonly close: () => Promise<void>;
};

/** Opens the dependencies of the pipeline commands from the settings. The SQL engine is opened lazily. */
export const openCommandDeps = async (context: CliContext): Promise<CommandDeps> => {
  const config = context.config();
  const catalogue = await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME);
  for (const each of catalogue.broken) context.stderr.write(`${formatBrokenFile(each)}\n`);
  const pool = await context.postgres();
  const { lake, close: closeLake } = await openConfiguredLake({ config, pool });
  const transport = openTransport(Object.values(connectionsOf(config).sources));
  const folder = await workFolder(config.LASTRO_HOME);
  let engine: Promise<LakeEngine> | undefined;
  const openOnDemand = (): Promise<LakeEngine> => {
    engine ??= openEngine({ lake: async () => lake, config });
    return engine;
  };
  return {
    catalogue,
    pool,
    lake,
    files: await openLakeCache(lake, join(folder, 'pipelines-cache')),
    clock: () => new Date(),
    notice: printNotices(context.stderr),
    env: context.env,
    send: transport.send,
    engine: openOnDemand,
    queryEngine: config.SQL_ENGINE === 'duckdb' ? undefined : openOnDemand,
    pipelines: catalogue.listed.map(({ pipeline }) => pipeline),
    fileOf: (name) => catalogue.listed.find(({ pipeline }) => pipeline.name === name)?.file,
    assistance: commandAssistance(context, pipelineAssist),
    stagingFolder: join(folder, 'pipelines'),
    close: async () => {
      await (await engine?.catch(() => undefined))?.close();
      await transport.close();
      await closeLake();
    },
  };
};
