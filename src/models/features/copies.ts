import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { quoteName } from '../../platform/duckdb/session.ts';
import type { Log } from '../../platform/log.ts';
import type { Features } from '../definition/features.ts';
import { partFile, type QueryDeps } from '../queries.ts';
import { readSource, sourceQuery } from './add-features.ts';
import type { FeatureSource } from './join-sql.ts';
import { keySql } from './key-sql.ts';

/** The current state of a feature table. `signature` changes whenever its rows, columns or policy change. */
export type TableState = {
  readonly features: Features;
  readonly area: string;
  readonly snapshots: Readonly<Record<string, string>>;
  readonly signature: string;
};

type Copy = {
  readonly signature: string;
  readonly source: FeatureSource;
  users: number;
  usedAt: number;
  isRetired: boolean;
};

/**
 * Idle time after which a cached table copy is dropped, so that it retains neither memory nor the rows of
 * erased people.
 */
const idleMs = 10 * 60_000;

/**
 * Copies of feature tables in the session, sorted by key, so that one customer's rows are found without a scan. A copy is
 * used only while it is current. Otherwise the lake is read, and a new copy is made in the background.
 */
export const openCopies = async (deps: QueryDeps, log: Log) => {
  const { session } = deps;
  const writer = await session.connect();
  const copies = new Map<string, Copy>();
  const queued = new Set<string>();
  const closing = new AbortController();
  let work = Promise.resolve();
  const inBackground = (step: () => Promise<unknown>): void => {
    work = work.then(step).then(
      () => {},
      (error: unknown) => {
        if (!closing.signal.aborted)
          log.warn({ err: error }, 'could not copy a feature table; decisions read the lake');
      },
    );
  };
  const dropIfUnused = (copy: Copy): void => {
    if (copy.isRetired && copy.users === 0)
      inBackground(() => writer.run(`DROP TABLE IF EXISTS ${copy.source.relation}`));
  };
  const retire = (id: string): void => {
    const copy = copies.get(id);
    if (!copy) return;
    copies.delete(id);
    copy.isRetired = true;
    dropIfUnused(copy);
  };
  const build = async (id: string, { features, area, snapshots, signature }: TableState): Promise<void> => {
    const part = randomUUID();
    try {
      const source = await readSource(
        deps,
        features,
        { ...sourceQuery(features, area), part },
        { snapshots, signal: closing.signal },
      );
      await writer.run(`CREATE TABLE ${quoteName(part)} AS FROM ${source.relation} ORDER BY _cliente`);
      copies.set(id, {
        signature,
        source: { ...source, relation: quoteName(part) },
        users: 0,
        usedAt: Date.now(),
        isRetired: false,
      });
    } finally {
      queued.delete(id);
      await rm(partFile(session, part), { force: true });
    }
  };
  const sweeper = setInterval(() => {
    for (const [id, { usedAt }] of copies) if (Date.now() - usedAt > idleMs) retire(id);
  }, 60_000).unref();
  return {
    /**
     * Returns one customer's rows, valid until `held` is disposed of. The relation takes the customer's key
     * as parameter `$1`.
     */
    rowsOf: async (
      state: TableState,
      customer: string,
      held: AsyncDisposableStack,
    ): Promise<FeatureSource> => {
      const id = JSON.stringify([state.area, state.features]);
      const copy = copies.get(id);
      if (copy?.signature === state.signature) return borrow(copy, held, dropIfUnused);
      retire(id);
      const source = await readCustomer(deps, state, customer, held);
      if (!queued.has(id) && !copies.has(id)) {
        queued.add(id);
        inBackground(() => build(id, state));
      }
      return source;
    },
    /** Resolves when all table copies in progress are ready. */
    settled: (): Promise<void> => work,
    close: async (): Promise<void> => {
      clearInterval(sweeper);
      closing.abort();
      await work;
    },
  };
};

const borrow = (copy: Copy, held: AsyncDisposableStack, onReturn: (copy: Copy) => void): FeatureSource => {
  const { source } = copy;
  copy.users++;
  copy.usedAt = Date.now();
  held.defer(() => {
    copy.users--;
    onReturn(copy);
  });
  return {
    ...source,
    relation: `(FROM ${source.relation} WHERE _cliente = ${keySql('$1', source.features)})`,
  };
};

const readCustomer = (
  deps: QueryDeps,
  { features, area, snapshots }: TableState,
  customer: string,
  held: AsyncDisposableStack,
): Promise<FeatureSource> => {
  const [part, query] = [randomUUID(), sourceQuery(features, area)];
  held.defer(() => rm(partFile(deps.session, part), { force: true }));
  const sql = `${query.sql} WHERE ${keySql(quoteName(features.key), features)} = ${keySql('$1', features)}`;
  return readSource(deps, features, { ...query, sql, part }, { snapshots, parameters: [customer] });
};
