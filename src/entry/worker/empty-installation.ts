// Without its settings, a pass creates an embedded database and finds nothing due. That must not count as a night's
// work, and neither must the scheduler's retry, which finds that database again.

import { maintenanceRun } from '../../lake/jobs.ts';
import { listTables, openConfiguredLake } from '../../lake/lake.ts';
import { checksRun, pipelineRun } from '../../pipelines/jobs.ts';
import { withOpened } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { hasPart } from '../../platform/jobs/roles.ts';
import { hasRunOfOtherKind } from '../../platform/jobs/runs.ts';
import { tableRetentionRun } from '../../tables/jobs.ts';
import { transformRun } from '../../transforms/jobs.ts';
import { knownFiles } from '../../transforms/transforms.ts';
import type { DataParts } from './data-services.ts';
import type { Passed } from './pass-report.ts';

/** The kinds that may run in any installation, since they have built-in schedules or definitions. */
const builtInKinds = [tableRetentionRun, maintenanceRun, pipelineRun, checksRun, transformRun].map(
  ({ name }) => name,
);

const hasTables = ({ db, config }: DataParts): Promise<boolean> =>
  withOpened(
    openConfiguredLake({ config, pool: db }),
    async ({ lake }) => (await listTables(lake)).length > 0,
  );

const isInUse = async (parts: DataParts, { runs }: Passed): Promise<boolean> => {
  const { db, config } = parts;
  const hasFetched =
    runs.some(({ kind }) => kind === pipelineRun.name) && config.LASTRO_PIPELINES === undefined;

  return (
    hasFetched ||
    (await hasRunOfOtherKind(db, builtInKinds)) ||
    (await hasPart(db, 'pipeline-folder')) ||
    (await hasPart(db, 'desk')) ||
    (await knownFiles(db)).length > 0 ||
    (await hasTables(parts))
  );
};

/** @throws ExpectedError if the pass ran on an embedded database that has no table, definition or schedule */
export const refuseEmptyInstallation = async (parts: DataParts, passed: Passed): Promise<void> => {
  const { DATABASE_URL, LASTRO_HOME } = parts.config;
  if (DATABASE_URL || passed.stopped || (await isInUse(parts, passed))) {
    return;
  }

  throw new ExpectedError(
    `the installation in ${LASTRO_HOME} has no table, definition or schedule. Set DATABASE_URL, OBJECT_STORE and LASTRO_CONFIG, or LASTRO_HOME; see docs/operations/own-scheduler.md`,
    1,
  );
};
