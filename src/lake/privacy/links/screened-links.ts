/**
 * An erasure cannot follow a link that is declared after it. So `screened_links` remembers the links along which each
 * table's stored rows were searched, and maintenance searches a table whose links differ, wherever they are declared.
 */

import { hash } from 'node:crypto';
import type { Pool } from 'pg';
import type { Db } from '../../../platform/postgres/pool.ts';
import {
  type ErasedPeople,
  type ErasedPerson,
  readErasedPeople,
} from '../../../platform/privacy/suppressions.ts';
import { messageOf } from '../../../shared/errors.ts';
import type { Notice } from '../../../shared/notice.ts';
import type { Lake, Table } from '../../iceberg/table.ts';
import { sideTableOf } from '../../layouts/side-tables.ts';
import { withSearchDeps } from '../../scan-groups.ts';
import { screenStoredRows } from '../erasure/returns/stored-rows.ts';
import { isLink } from '../erasure/subjects.ts';
import { isCopyTable, type LinkGraph, ownSubjects, pathsToCpf, readLinkGraph } from './graph.ts';

/** `depth` is the number of tables on the longest way to a CPF. */
type LinkedTable = { readonly name: string; readonly linksHash: string; readonly depth: number };

/** Lists the tables that declare a link, each after those that it links to, whose search may find further codes. */
const linkedTablesOf = (graph: LinkGraph, { unreadable }: ErasedPeople): LinkedTable[] => {
  // A search that lacked some people's key is repeated once the key is back.
  const unrecognised = unreadable.map(({ id }) => id).sort();

  const linked = [...graph.tables.values()].flatMap((governed) => {
    const links = isCopyTable(governed) ? [] : ownSubjects(governed).filter(isLink);
    if (links.length === 0) {
      return [];
    }

    const routes = links.map(
      (link) => [link.column, link.member, link.target, pathsToCpf(graph, link)] as const,
    );
    const { name, table } = governed;
    const linksHash = hash('sha256', JSON.stringify([table.metadata['table-uuid'], routes, unrecognised]));
    const depth = Math.max(0, ...routes.flatMap(([, , , paths]) => paths.map(({ length }) => length)));
    return [{ name, linksHash, depth }];
  });
  return linked.sort((one, other) => one.depth - other.depth);
};

/** Forgets all other links, which may come back later, and returns those of `linked` that were not searched. */
const keepOnly = async (db: Db, linked: readonly LinkedTable[]): Promise<LinkedTable[]> => {
  const { rows } = await db.query<Pick<LinkedTable, 'linksHash'>>(
    `WITH forgotten AS (DELETE FROM screened_links WHERE links_hash <> ALL ($1))
     SELECT links_hash AS "linksHash" FROM screened_links`,
    [linked.map(({ linksHash }) => linksHash)],
  );
  const screened = new Set(rows.map(({ linksHash }) => linksHash));
  return linked.filter(({ linksHash }) => !screened.has(linksHash));
};

const markScreened = async (db: Db, { linksHash, name }: LinkedTable): Promise<void> => {
  await db.query(
    'INSERT INTO screened_links (links_hash, table_name) VALUES ($1, $2) ON CONFLICT DO NOTHING',
    [linksHash, name],
  );
};

/**
 * Notes the links that an erasure follows. Any other link was not searched for its person, such as one in a newer
 * policy file than this command has. If nobody else is erased, the erasure itself is the whole search.
 */
export const noteErasureLinks = async (
  db: Db,
  graph: LinkGraph,
  people: ErasedPeople,
  person: ErasedPerson | undefined,
): Promise<void> => {
  const unscreened = await keepOnly(db, linkedTablesOf(graph, people));

  const isOnlyPerson = person !== undefined && person.suppressions.length === people.ids.length;
  for (const table of isOnlyPerson ? unscreened : []) {
    await markScreened(db, table);
  }
};

const withHistory = ({ tables }: LinkGraph, of: string): Table[] =>
  [...tables.values()].flatMap(({ name, table }) => {
    const side = sideTableOf(name, table.metadata.properties);
    return name === of || (side?.kind === 'history' && side.of === of) ? [table] : [];
  });

export type LinkScreening = {
  readonly notices: readonly Notice[];
  /** By table, why it could not be searched. The next call tries again. */
  readonly errors: ReadonlyMap<string, string>;
};

/** Records, for the privacy officer, the erased people in each table whose links have changed. Safe to kill and to repeat. */
export const screenChangedLinks = async (
  lake: Lake,
  pool: Pool,
  signal: AbortSignal,
): Promise<LinkScreening> => {
  const notices: Notice[] = [];
  const errors = new Map<string, string>();
  const people = await readErasedPeople(lake.erasures);
  if (!lake.erasures || people.ids.length === 0) {
    return { notices, errors };
  }

  const graph = await readLinkGraph({ lake, policies: await lake.erasures.policies() });
  for (const linked of await keepOnly(pool, linkedTablesOf(graph, people))) {
    try {
      await withSearchDeps(lake, async (deps) => {
        for (const stored of withHistory(graph, linked.name)) {
          signal.throwIfAborted();
          notices.push(...(await screenStoredRows({ ...deps, pool, signal }, linked.name, stored)));
        }
      });
      await markScreened(pool, linked);
    } catch (error) {
      signal.throwIfAborted();
      errors.set(linked.name, `could not search it for erased people: ${messageOf(error)}`);
    }
  }
  return { notices, errors };
};
