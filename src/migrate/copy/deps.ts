import type { Pool } from 'pg';
import type { Progress } from '../../platform/jobs/runs.ts';
import type { Store } from '../../platform/store/store.ts';
import type { OnNotice } from '../../shared/notice.ts';
import type { Plan } from '../plan/plan-file.ts';
import type { PlanFiles } from '../plan/plan-folder.ts';
import type { Failpoint } from './copy-table.ts';

/** The dependencies of a migration. */
export type MigrateDeps = {
  readonly pool: Pool;
  readonly store: Store;
  readonly clock: () => Date;
  /** The source's connection URL: `sqlserver://…` */
  readonly source: string;
  readonly target: Pool;
  /** The target's host, port and database, without credentials. */
  readonly targetName: string;
  /** Approximate size of each key range into which a table is split, in bytes of COPY text. */
  readonly rangeBytes: number;
  /** The folder in which the rows that fail a transformation are saved. */
  readonly home?: string;
  readonly report?: (progress: Progress) => void;
  /** Tells the user of something that does not stop the command. */
  readonly notify?: OnNotice;
  readonly failpoint?: (point: Failpoint) => Promise<void>;
};

export type MigrateRequest = {
  readonly plan: Plan;
  readonly files: PlanFiles;
  /** The plan's name and folder, from which the migration run can be restarted. */
  readonly input?: { readonly name: string; readonly plan: string } | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The tables and views in which this command may lose what others wrote. */
  readonly discard?: readonly string[] | undefined;
  /** Whether the source may have another address than the one that the target was copied from. */
  readonly acceptSource?: boolean | undefined;
};
