import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { printNotices } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { withDeps } from '../dependencies.ts';
import { openSource, s3Options } from '../listing/source.ts';
import { assistRun } from '../shared-batches.ts';

/** `lastro consolidate assist` */
export const assistCommand = (
  context: CliContext,
  runId: string,
  { json }: { json?: boolean },
): Promise<void> =>
  withDeps(context, {}, async (deps) => {
    const config = context.config();
    const report = { notice: printNotices(context.stderr) };
    const batches = await assistRun(
      { ...deps, report, stagingFolder: await workFolder(config.LASTRO_HOME) },
      { runId, signal: context.signal, openSource: (url) => openSource(url, s3Options(config)) },
    );
    await writeOutput(
      context,
      json,
      { runId, batches },
      `${runId}: ${plainCount(batches, 'batch', 'batches')} processed`,
    );
  });
