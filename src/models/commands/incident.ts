import type { CliContext } from '../../platform/cli/context.ts';
import { configuredServiceNow, reportOutcome } from '../../platform/jobs/incidents.ts';
import { printNotices } from '../../shared/notice.ts';

/** Opens a model's incident in ServiceNow, if that is configured, or resolves it if no finding is critical. */
export const reportIncident = async (
  context: CliContext,
  name: string,
  critical: readonly string[],
): Promise<void> => {
  await reportOutcome(
    {
      serviceNow: configuredServiceNow(context.config()),
      notice: printNotices(context.stderr),
    },
    { id: `lastro:model:${name}`, part: 'Lastro models', title: `Credit model ${name} needs attention` },
    { error: critical.length > 0 ? critical.join('; ') : undefined, docs: 'docs/data/models.md' },
  );
};
