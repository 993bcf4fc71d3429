import type { NamedValue } from '../lake/lake.ts';
import { Problem } from '../platform/http/problem.ts';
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

/** @throws Problem as `putSaved`; `validation-failed` if a panel's query is unknown, or a filter would have two types */
export const putDashboard = async (tx: Tx, change: Change, dashboard: NewDashboard): Promise<void> => {
  const queries = await queriesOf(tx, change.user, dashboard);
  const types = new Map(
    parametersOf(queries)
      .toReversed()
      .map(({ name, type }) => [name, type]),
  );

  const violations = dashboard.definition.panels.flatMap(({ query: id }, at) => {
    const pointer = `/panels/${at}/query`;
    const parameters = queries.get(id)?.definition.parameters;
    if (!parameters) return [{ pointer, ...violation('query_unavailable', { id }) }];

    return parameters
      .filter(({ name, type }) => types.get(name) !== type)
      .map(({ name }) => ({
        pointer,
        ...violation('parameter_type_differs', { name, type: String(types.get(name)) }),
      }));
  });
  if (violations.length > 0)
    throw new Problem('validation-failed', 'The dashboard is not valid; see violations.', { violations });

  await putSaved(tx, change, 'dashboard', dashboard);
};
