import type { NamedValue } from '../lake/lake.ts';
import { type FieldViolation, Problem } from '../platform/http/problem.ts';
import type { Db, Tx } from '../platform/postgres/pool.ts';
import { violation } from '../shared/wording/violations/violations.ts';
import { type Change, findSaved, listSaved, putSaved, type Saved, type User } from './store.ts';

type NewDashboard = Pick<Saved<'dashboard'>, 'id' | 'sharedWith' | 'definition'>;

/** Returns the queries of a dashboard's panels, by id, without those that the user may not open. */
const queriesOf = async (db: Db, user: User | null, { definition }: Pick<NewDashboard, 'definition'>) => {
  const ids = definition.panels.map(({ query }) => query);
  const found = await listSaved(db, user, 'query', ids);
  const inOrder = found.toSorted((a, b) => ids.indexOf(a.id) - ids.indexOf(b.id));
  return new Map(inOrder.map((query) => [query.id, query]));
};

const parametersOf = (queries: ReadonlyMap<string, Saved<'query'>>): NamedValue[] =>
  [...queries.values()].flatMap(({ definition }) => definition.parameters);

/**
 * Loads a dashboard with its queries. Parameters of the same name are one filter, with the first panel's default.
 * @throws Problem `not-found`
 */
export const openDashboard = async (db: Db, user: User | null, id: string) => {
  const dashboard = await findSaved(db, user, 'dashboard', id);
  const queries = await queriesOf(db, user, dashboard);
  const filters = parametersOf(queries).filter(
    ({ name }, at, all) => all.findIndex((other) => other.name === name) === at,
  );

  return { dashboard, queries, filters };
};

/** What keeps a panel from working. `key` stays the same when the panels are reordered. */
type Fault = { key: string; parameter?: string; violation: FieldViolation };

const faultsOf = async (
  db: Db,
  user: User,
  dashboard: Pick<NewDashboard, 'definition'>,
): Promise<Fault[]> => {
  const queries = await queriesOf(db, user, dashboard);
  const types = new Map(
    parametersOf(queries)
      .toReversed()
      .map(({ name, type }) => [name, type]),
  );

  return dashboard.definition.panels.flatMap(({ query: id }, at): Fault[] => {
    const pointer = `/panels/${at}/query`;
    const parameters = queries.get(id)?.definition.parameters;
    if (!parameters) return [{ key: id, violation: { pointer, ...violation('query_unavailable', { id }) } }];

    return parameters
      .filter(({ name, type }) => types.get(name) !== type)
      .map(({ name }) => ({
        key: `$${name}`,
        parameter: name,
        violation: {
          pointer,
          ...violation('parameter_type_differs', { name, type: String(types.get(name)) }),
        },
      }));
  });
};

const addedFaults = (before: readonly Fault[], after: readonly Fault[]): Fault[] =>
  after.filter(({ key }) => !before.some((old) => old.key === key));

/**
 * Creates or replaces a dashboard. A fault that the stored one already has does not stop an edit.
 * @throws Problem as `putSaved`; `validation-failed` if a new panel's query is unknown, or gives a filter a second type
 */
export const putDashboard = async (tx: Tx, change: Change, dashboard: NewDashboard): Promise<void> => {
  const [stored] = await listSaved(tx, change.user, 'dashboard', [dashboard.id]);
  const before = stored ? await faultsOf(tx, change.user, stored) : [];

  const violations = addedFaults(before, await faultsOf(tx, change.user, dashboard)).map(
    (each) => each.violation,
  );
  if (violations.length > 0)
    throw new Problem('validation-failed', 'The dashboard is not valid; see violations.', { violations });

  await putSaved(tx, change, 'dashboard', dashboard);
};

/**
 * Changes queries, unless that gives a filter two types in a dashboard that the user may open. The caller's transaction
 * undoes a refused change.
 * @throws Problem `validation-failed`, which names the dashboard
 */
export const keepingFilterTypes = async <Result>(
  tx: Tx,
  user: User,
  queryIds: readonly string[],
  write: () => Promise<Result>,
): Promise<Result> => {
  const showing = async (): Promise<Saved<'dashboard'>[]> =>
    (await listSaved(tx, user, 'dashboard')).filter(({ definition }) =>
      definition.panels.some(({ query }) => queryIds.includes(query)),
    );
  const before = new Map<string, Fault[]>();
  for (const dashboard of await showing()) {
    before.set(dashboard.id, await faultsOf(tx, user, dashboard));
  }

  const result = await write();

  const violations: FieldViolation[] = [];
  for (const dashboard of await showing()) {
    const added = addedFaults(before.get(dashboard.id) ?? [], await faultsOf(tx, user, dashboard));
    for (const name of new Set(added.flatMap(({ parameter }) => parameter ?? []))) {
      const detail = violation('parameter_type_in_dashboard', { name, dashboard: dashboard.definition.name });
      violations.push({ pointer: '/parameters', ...detail });
    }
  }
  if (violations.length > 0) {
    throw new Problem('validation-failed', 'The change would break a dashboard; see violations.', {
      violations,
    });
  }
  return result;
};
