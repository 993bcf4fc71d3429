import { heldCopyText } from '../../lake/lake.ts';
import { resolvePipelineIncidents } from '../../pipelines/pipelines.ts';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { configuredServiceNow } from '../../platform/jobs/incidents.ts';
import { publishOrWarn } from '../../platform/journal/watch.ts';
import { printNotices } from '../../shared/notice.ts';
import { counted } from '../../shared/wording/counted.ts';
import { type DroppedPipeline, dropPipeline, type PipelineDropRequest } from '../drop-pipeline.ts';
import { withDeps } from './dependencies.ts';

export type PipelineDropFlags = Pick<PipelineDropRequest, 'yes' | 'dryRun' | 'keepModels'> & {
  readonly json?: boolean;
};

const describeDrop = (dropped: DroppedPipeline): string => {
  const { pipeline, dryRun, tables, windows, filesKeptUntil, held, waiting, slots, declaredIn } = dropped;
  const lines = [
    `${dryRun ? 'Would drop' : 'Dropped'} pipeline ${pipeline}: ${counted(tables.length, 'table')} and ${counted(windows, 'window')}`,
    ...tables.map((table) => `  ${table}`),
    ...held.map(heldCopyText),
  ];

  if (filesKeptUntil) {
    lines.push(`The files stay until ${filesKeptUntil.slice(0, 10)}, for the recovery window.`);
  }
  if (waiting.length > 0) {
    lines.push(`SQL models that keep their rows until these tables are back: ${waiting.join(', ')}`);
  }
  for (const { slot, source } of slots) {
    lines.push(
      `The replication slot ${slot} retains WAL until it is dropped. On the source (${source}), run: SELECT pg_drop_replication_slot('${slot}');`,
    );
  }
  if (declaredIn) {
    lines.push(`${declaredIn} still declares it, so its next run starts from nothing.`);
  }
  return lines.join('\n');
};

/** `lastro pipeline drop` */
export const dropPipelineCommand = async (
  context: CliContext,
  name: string,
  { json, ...flags }: PipelineDropFlags,
): Promise<void> => {
  const config = context.config();
  const dropped = await withDeps(context, (deps) =>
    dropPipeline({ ...deps, config }, { name, ...flags, signal: context.signal }),
  );

  if (!dropped.dryRun) {
    await publishOrWarn(context);
    const notice = printNotices(context.stderr);
    await resolvePipelineIncidents({ serviceNow: configuredServiceNow(config), notice }, name);
  }
  await writeOutput(context, json, dropped, describeDrop(dropped));
};
