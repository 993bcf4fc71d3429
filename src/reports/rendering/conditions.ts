import type { OrderKey } from '../../archive/archive.ts';
import { type IdKinds, spellingsOf } from '../../archive/archive.ts';
import { type Condition, type Predicate, predicateSql } from '../../lake/lake.ts';
import type { ReportRequest, ReportViewer } from '../contract.ts';
import type { ParameterName } from '../kinds/kind.ts';
import type { Spell } from '../kinds/parameters.ts';
import { anyOf, type ClientCondition, clientSql, parameterRules } from '../kinds/parameters.ts';
import { orderSchema } from './order-schema.ts';

/**
 * The conditions that select a report's orders; all must hold. `status` is applied separately, after
 * `latestVersions` in query.ts.
 */
export type OrderConditions = {
  readonly predicate: Predicate;
  readonly clients: readonly ClientCondition[];
  /**
   * Sets of ids (of orders, contracts or customers) to find in the archive's lookup index, which records the
   * files that contain each id. A matching order has at least one id from each set.
   */
  readonly keys: readonly (readonly OrderKey[])[];
  readonly status: string | undefined;
};

/** A set of archived orders to read. `deskKeys` is the range, inclusive, of the desk orders that they name. */
export type Selection = Omit<OrderConditions, 'status'> & {
  readonly deskKeys?: readonly [first: string, last: string];
};

/** Returns the conditions on an order's columns as DuckDB SQL. */
export const conditionsSql = ({
  predicate,
  clients,
}: Pick<OrderConditions, 'predicate' | 'clients'>): string =>
  `(${[predicateSql(orderSchema, predicate), ...clients.map(clientSql)].join(' AND ')})`;

/**
 * Combines the request's filters with the requester's access rights. No other code decides which orders a
 * report includes. `withAmbiguous` also matches the numbers that are both a CPF and a CNPJ.
 */
export const orderConditions = (
  { parameters, from, to, status }: ReportRequest,
  { areas, clients }: ReportViewer,
  { idKinds = {}, withAmbiguous = false }: { idKinds?: IdKinds; withAmbiguous?: boolean } = {},
): OrderConditions => {
  const spell: Spell = (id, column) => {
    const { certain, ambiguous } = spellingsOf(id, idKinds[column]);
    return withAmbiguous ? [...certain, ...ambiguous] : certain;
  };
  const predicate: Condition[] = [];
  if (areas !== 'all') predicate.push({ column: 'area_id', op: 'in', values: areas });
  if (from !== undefined) predicate.push({ column: 'data_criacao', op: '>=', value: from });
  if (to !== undefined) predicate.push({ column: 'data_criacao', op: '<', value: to });
  const given = (Object.entries(parameters) as [ParameterName, string][]).map(([name, value]) =>
    parameterRules[name].condition(value, spell),
  );
  if (clients !== 'all') given.push(anyOf(clients, spell));
  return {
    predicate: [...predicate, ...given.flatMap((each) => each.predicate ?? [])],
    clients: given.flatMap(({ client }) => client ?? []),
    keys: given.flatMap(({ keys }) => (keys?.length ? [keys] : [])),
    status,
  };
};
