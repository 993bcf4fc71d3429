import { loadTable } from '../../lake/lake.ts';
import type { CliContext } from '../../platform/cli/context.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { concludeRun } from '../../platform/jobs/conclude-run.ts';
import { noticeTexts, printNotices } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { withDeps } from '../dependencies.ts';
import { refreshDomains } from '../domains/refresh.ts';
import type { Limits } from '../limits.ts';
import { openBatchSession } from '../shared-batches.ts';
import type { RunOptions } from './options.ts';
import { deliverAndReport } from './run.ts';

/** `lastro consolidate --no-fetch` */
export const refreshCommand = (context: CliContext, options: RunOptions, limits: Limits): Promise<void> =>
  concludeRun(context, { flags: options, blank: { fields: { domains: [] } } }, async () => {
    const { table, domains } = options;
    if (table === undefined || domains === undefined) {
      throw new ExpectedError('--no-fetch needs --table namespace.name and --domains FOLDER');
    }

    return withDeps(context, options, async (deps) => {
      await loadTable(deps.lake, table);
      const notice = printNotices(context.stderr);
      await using session = await openBatchSession(
        { ...deps, limits },
        await workFolder(context.config().LASTRO_HOME),
      );

      const { built, waiting, failures } = await refreshDomains(
        { ...deps, session, notice },
        { table, signal: context.signal },
      );
      if (failures.length > 0) throw new ExpectedError(failures.join('; '), 1);
      if (deps.deliver) await deliverAndReport(deps.deliver, notice);

      const lines = built.map(
        (domain) => `${domain.table}: ${plainCount(domain.rows, 'row')}, ${domain.state}`,
      );
      return {
        result: { fields: { domains: built }, incomplete: noticeTexts([...waiting.values()]) },
        text: lines.join('\n') || 'No domain was rebuilt.',
      };
    });
  });
