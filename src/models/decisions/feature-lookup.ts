import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { currentSnapshot, type Lake, loadTable, policyOfTable } from '../../lake/lake.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Log } from '../../platform/log.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { type Features, featureNames } from '../definition/features.ts';
import { sourceQuery } from '../features/add-features.ts';
import { openCopies, type TableState } from '../features/copies.ts';
import { type FeedEnd, findFeedEnd, hasStoppedOn, knownTimesSql } from '../features/feed-end.ts';
import { joinFeatures } from '../features/join-sql.ts';
import { keySql } from '../features/key-sql.ts';
import { allInputs } from '../knock-outs/rules.ts';
import { modelGuard, partFile, type QueryDeps, readQuery } from '../queries.ts';
import { valueSql } from '../scorecard/score-sql.ts';
import type { Person } from '../scorecard/scorecard.ts';
import type { Artefact } from '../training/artefact.ts';

type Version = Pick<Artefact, 'area' | 'card' | 'features' | 'knockOuts'>;

/** A customer's features, with the snapshot of each table that they were computed from. */
export type LookedUp = {
  readonly values: Person;
  readonly snapshots: Readonly<Record<string, string>>;
  /** The tables that have stopped receiving rows. */
  readonly stopped: readonly FeedEnd[];
};

export type FeatureLookup = {
  /**
   * Computes one customer's features as known at `at`.
   * @throws ExpectedError if a table is missing or has the wrong columns, or the version's area may not read
   * it
   */
  readonly valuesOf: (version: Version, customer: string, at: Date) => Promise<LookedUp>;
  /** The model version's features that its bank department (area) may no longer read. */
  readonly unreadable: (version: Version) => Promise<string[]>;
  /** Resolves when sorted copies of the requested tables are ready, after which lookups are fast. */
  readonly settled: () => Promise<void>;
  readonly close: () => Promise<void>;
};

type LookupDeps = QueryDeps & { readonly lake: Lake };

const stateOf = async (
  { lake, policies }: LookupDeps,
  features: Features,
  area: string,
): Promise<TableState> => {
  const table = await loadTable(lake, features.table);
  const { metadata } = table;
  const snapshot = currentSnapshot(metadata)?.['snapshot-id'];
  const policy = await policyOfTable(lake, policies, table, 'all');
  return {
    features,
    area,
    snapshots: snapshot === undefined ? {} : { [features.table]: snapshot },
    signature: JSON.stringify([snapshot, metadata['current-schema-id'], policy, [...policy.personal]]),
  };
};

const isReadable = async (
  { engine, policies }: LookupDeps,
  features: Features,
  area: string,
): Promise<boolean> => {
  const query = sourceQuery(features, area);
  try {
    await Array.fromAsync(engine.query(`${query.sql} LIMIT 0`, { guard: modelGuard(policies, query) }));
    return true;
  } catch (error) {
    if (error instanceof ExpectedError) return false;
    throw error;
  }
};

const readFeedEnd = async (
  deps: LookupDeps,
  { features, area, snapshots }: TableState,
  today: string,
): Promise<FeedEnd> => {
  const query = { ...sourceQuery(features, area), sql: knownTimesSql(features), part: randomUUID() };
  try {
    return await findFeedEnd(deps.session, features, await readQuery(deps, query, { snapshots }), today);
  } finally {
    await rm(partFile(deps.session, query.part), { force: true });
  }
};

/** Returns a function that tells until when a table is current. It reads a table once for each snapshot and day. */
const rememberFeedEnds = (deps: LookupDeps): ((state: TableState, today: string) => Promise<FeedEnd>) => {
  const known = new Map<string, { signature: string; end: Promise<FeedEnd> }>();

  return (state, today) => {
    const id = JSON.stringify([state.area, state.features]);
    const signature = `${today} ${state.signature}`;
    const kept = known.get(id);
    if (kept?.signature === signature) {
      return kept.end;
    }

    const end = readFeedEnd(deps, state, today);
    end.catch(() => known.delete(id));
    known.set(id, { signature, end });
    return end;
  };
};

/** Computes single customers' features from the lake's current snapshots, within this process. */
export const openFeatureLookup = async (deps: LookupDeps, log: Log): Promise<FeatureLookup> => {
  const copies = await openCopies(deps, log);
  const feedEndOf = rememberFeedEnds(deps);
  const verdicts = new Map<string, { signature: string; isReadable: boolean }>();
  const mayRead = async (features: Features, area: string): Promise<boolean> => {
    const id = JSON.stringify([area, features]);
    const state = await stateOf(deps, features, area).catch((error: unknown) => {
      if (!(error instanceof ExpectedError)) throw error;
    });
    if (!state) return false;
    const { signature } = state;
    if (verdicts.get(id)?.signature !== signature)
      verdicts.set(id, { signature, isReadable: await isReadable(deps, features, area) });
    return verdicts.get(id)?.isReadable === true;
  };
  return {
    valuesOf: async (version, customer, at) => {
      const { area, features = [] } = version;
      await using held = new AsyncDisposableStack();
      const states = await Promise.all(features.map((each) => stateOf(deps, each, area)));
      const sources = [];
      for (const state of states) sources.push(await copies.rowsOf(state, customer, held));
      const values = allInputs(version)
        .filter(({ variable }) => featureNames(features).includes(variable))
        .map(({ variable, kind }) => `${valueSql(variable, kind)} AS ${quoteName(variable)}`);
      const asked = `(SELECT 1 AS _chave, ${keySql('$1', features[0] ?? {})} AS _cliente)`;
      const result = await deps.session.connection.runAndReadAll(
        `SELECT ${values.join(', ')} FROM ${joinFeatures(asked, sources, at)}`,
        [customer],
      );

      const today = dayInBrazil(at);
      const ends = await Array.fromAsync(states, (state) => feedEndOf(state, today));
      return {
        stopped: ends.filter((end) => hasStoppedOn(end, today)),
        values: result.getRowObjectsJson()[0] as Person,
        snapshots: Object.assign({}, ...states.map((each) => each.snapshots)),
      };
    },
    unreadable: async ({ area, features = [] }) => {
      const closed: Features[] = [];
      for (const each of features) if (!(await mayRead(each, area))) closed.push(each);
      return featureNames(closed);
    },
    settled: copies.settled,
    close: copies.close,
  };
};
