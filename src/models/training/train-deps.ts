import type { Pool } from 'pg';
import type { OutboxDeps } from '../../platform/messaging/outbox.ts';
import type { PeopleDeps } from './people.ts';

/** What training, monitoring and batch scoring need. */
export type TrainDeps = PeopleDeps &
  OutboxDeps & {
    readonly pool: Pool;
    readonly clock: () => Date;
    /**
     * Brings the derived tables that these queries read up to date.
     * @throws ExpectedError if one of them stays stale
     */
    readonly refreshSources: (queries: readonly string[]) => Promise<void>;
  };
