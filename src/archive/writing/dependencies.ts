import type { Pool } from 'pg';
import type { Lake } from '../../lake/lake.ts';
import type { Journal } from '../../platform/journal/journal.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import type { SigningKeys } from '../../platform/security/signing-keys.ts';
import type { Notice, OnNotice } from '../../shared/notice.ts';
import type { OrdersTable } from '../dynamodb/orders-table.ts';
import type { Age } from '../eligibility.ts';
import type { TableMapping } from '../mapping/mapping.ts';

/** The points at which a test can simulate a crash of the run. */
export type Failpoint =
  | 'after-select'
  /** Crash point while the next orders are being staged and the previous ones are still being archived. */
  | 'ahead-select'
  | 'after-parquet'
  | 'before-commit'
  | 'after-commit'
  /**
   * Crash point after a batch's commit, while its verification, and possibly that of the previous batch, is
   * still running.
   */
  | 'ahead-commit'
  | 'before-verify'
  | 'after-verify'
  | 'after-publish'
  | 'after-proof'
  | 'before-remap'
  | 'before-remove'
  | 'after-remove'
  | 'after-finish'
  | DeskFailpoint;

export const deskFailpoints = [
  'desk-after-read',
  'desk-after-write',
  'desk-after-publish',
  'desk-before-commit',
  'desk-after-commit',
  'desk-before-remove',
  'desk-during-remove',
  'desk-after-remove',
] as const;

export type DeskFailpoint = (typeof deskFailpoints)[number];

export type Report = {
  /** Reports the number of orders read so far, and how many of them are due for archiving. */
  readonly selected?: (read: number, due: number) => void;
  readonly proven?: (areaId: string, month: Date, orders: number) => void;
  readonly removed?: (orders: number) => void;
  /** Reports the number of desk orders archived so far. */
  readonly deskArchived?: (orders: number) => void;
  /** Reports a warning that does not stop the run. */
  readonly notice?: OnNotice;
};

export type Limits = {
  /** Maximum orders and bytes per batch, which is one file and one signature. */
  readonly batchOrders: number;
  readonly batchBytes: number;
  /**
   * Maximum orders and bytes per chunk: the orders staged on disk before they are archived. Two chunks can be
   * staged at once.
   */
  readonly chunkOrders: number;
  readonly chunkBytes: number;
};

/** Writes the orders' tables for the archive, which has locked the orders. The orders' store implements it. */
export type OrderStore = {
  readonly removeBodies: (tx: Tx, orderKeys: readonly string[]) => Promise<void>;
  /** @param bodies the parameter of `storedRowsSql` */
  readonly restoreBodies: (tx: Tx, bodies: string) => Promise<void>;
};

export type ArchiveDeps = {
  readonly pool: Pool;
  readonly orderStore: OrderStore;
  readonly lake: Lake;
  readonly table: OrdersTable;
  /** The mapping by which `table` reads its items. */
  readonly mapping?: TableMapping | undefined;
  readonly keys: SigningKeys;
  readonly journal: Journal;
  readonly clock: () => Date;
  /** A staging folder private to this process, and deleted when the process ends. */
  readonly stagingFolder: string;
  readonly limits: Limits;
  /** How long a verified order stays in DynamoDB before it is deleted. */
  readonly removeDelayMs: number;
  /**
   * Whether the database's write-ahead log has a durable second copy. Nothing is deleted from DynamoDB until
   * it has.
   */
  readonly isLogCopied: () => Promise<boolean>;
  /** Number of parallel scan segments. */
  readonly segments: number;
  readonly report?: Report;
  /** Test hook called at each named point. If it throws, the run stops as in a crash. */
  readonly failpoint?: (point: Failpoint) => void | Promise<void>;
};

export type ArchiveRequest = {
  /** Name of the table in DynamoDB. */
  readonly table: string;
  /** The installation has no such table, so only the desk's orders are archived. */
  readonly withoutTable?: boolean;
  /** The first lines of the run's log. */
  readonly notices?: readonly Notice[];
  readonly olderThan: Age;
  /** Minimum age for archiving in individual areas, which overrides the default in `olderThan`. */
  readonly areaAges: ReadonlyMap<string, Age>;
  readonly areaId?: string;
  /** Scans the whole table even if it has an index. */
  readonly scan?: boolean;
  /** The options stored with the run's record, so that the run can be retried; see `archiveRun`. */
  readonly input?: object;
  readonly signal?: AbortSignal;
};
