import type { CliContext } from '../../platform/cli/context.ts';
import { configuredServiceNow, reportOutcome } from '../../platform/jobs/incidents.ts';

/** Opens a model's incident in ServiceNow, if that is configured, or resolves it if no finding is critical. */
export const reportIncident = async (
  context: CliContext,
  name: string,
  critical: readonly string[],
): Promise<void> => {
  await reportOutcome(
    {
      serviceNow: configuredServiceNow(context.config()),
      notice: (message) => void context.stderr.write(`${message}\n`),
    },
    { id: `lastro:model:${name}`, part: 'Lastro models', title: `Credit model ${name} needs attention` },
    { error: critical.length > 0 ? critical.join('; ') : undefined, docs: 'docs/data/models.md' },
  );
};
