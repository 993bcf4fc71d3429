import type { CliContext } from '../../platform/cli/context.ts';
import { formatBrokenFile } from '../../platform/cli/declared-files.ts';
import { loadPipelines } from '../definition/registry.ts';
import { cadencesOf } from '../definition/windows.ts';

/** Lists the cron schedule of each pipeline cadence, from the same definition files that workers read. */
export const pipelineCadences = async (context: CliContext) => {
  const { listed, broken } = await loadPipelines(context.config().LASTRO_PIPELINES);
  for (const each of broken) context.stderr.write(`${formatBrokenFile(each)}\n`);
  return listed.flatMap(({ pipeline }) =>
    cadencesOf(pipeline).map(({ name: cadence, cron }) => ({
      pipeline: pipeline.name,
      cadence,
      cron,
      timeZone: pipeline.zone ?? 'UTC',
    })),
  );
};
