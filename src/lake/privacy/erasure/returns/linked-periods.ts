/** Lets a blocked person's new rows in if a `linked` retention period keeps them, as it does the next payment of a loan. */

import { allRows, type DuckSession } from '../../../../platform/duckdb/session.ts';
import type { Screening } from '../../../../platform/privacy/screening.ts';
import type { Lake } from '../../../iceberg/table.ts';
import { withSearchDeps } from '../../../scan-groups.ts';
import { type LinkGraph, readLinkGraph } from '../../links/graph.ts';
import { withLinkedPeriods } from '../../links/retained-codes.ts';
import { type Route, retentionRoutes } from '../../links/retention-routes.ts';
import { subjectValueSql } from '../matching.ts';
import { retentionSql } from '../rules.ts';
import type { Subject } from '../subjects.ts';
import type { RecordShape } from './identity.ts';
import type { Watched } from './row-identity.ts';

type Deps = { readonly lake: Lake; readonly screening: Screening };

const graphOfWrite = new WeakMap<Screening, LinkGraph>();

/** Reads the links once per write. Returns undefined if no `linked` period could change a verdict. */
const graphAgainstBlocks = async ({ lake, screening }: Deps): Promise<LinkGraph | undefined> => {
  if (!screening.needsHolds || !lake.erasures) return undefined;

  const graph =
    graphOfWrite.get(screening) ?? (await readLinkGraph({ lake, policies: await lake.erasures.policies() }));
  graphOfWrite.set(screening, graph);
  return graph.hasLinkedPeriods ? graph : undefined;
};

/** Returns the subjects whose rows another table's period may keep, for records that are not parsed yet. */
export const subjectsKeptByLinks = async (deps: Deps, shapes: readonly RecordShape[]): Promise<Subject[]> => {
  const graph = await graphAgainstBlocks(deps);
  if (!graph) return [];

  return shapes.flatMap((shape) =>
    shape.subjects.filter((subject) => retentionRoutes(graph, shape, subject).length > 0),
  );
};

/** Returns, for each watched column, a SQL condition for the rows of `candidates` that a retention period keeps. */
export const retainedCandidatesSql = async (
  deps: Deps & { readonly session: DuckSession },
  { shape, watched, candidates }: { shape: RecordShape; watched: readonly Watched[]; candidates: string },
): Promise<string[]> => {
  const { lake, session } = deps;
  const at = lake.clock();

  // A rejected row's cells may be wrong, so it stays if any row of its table could.
  const mayKeepRejects = shape.original && (await subjectsKeptByLinks(deps, [shape.original])).length > 0;
  if (mayKeepRejects) return watched.map(() => 'true');

  const codesOn = async ({ from }: Route): Promise<string[]> => {
    const sql = `SELECT DISTINCT ${subjectValueSql(from, shape.columns)} AS __code FROM ${candidates} WHERE __code IS NOT NULL`;
    return (await allRows(session.connection, sql)).map((row) => String(row['__code']));
  };
  const graph = await graphAgainstBlocks(deps);
  const withPeriods = graph
    ? await withSearchDeps(lake, (search) => withLinkedPeriods({ deps: search, graph, at }, shape, codesOn))
    : shape.subjects;

  return watched.map(({ subject }) => {
    if (!subject) return 'false';
    return retentionSql(withPeriods[shape.subjects.indexOf(subject)] ?? subject, shape.columns, at).keeps;
  });
};
