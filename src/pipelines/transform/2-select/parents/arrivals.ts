/**
 * An arrival is one observation of a parent with all its rows. A relation of arrivals has the parent's key under
 * silver's names, an id (`_arrival`), and the capture (`captura_id`, `_set`) and time (`_seen_at`) at which it was whole.
 */
import { BIGINT, TIMESTAMPTZ, timestampTZValue, VARCHAR } from '@duckdb/node-api';
import { duckType } from '../../../../lake/lake.ts';
import { type DuckSession, quoteName } from '../../../../platform/duckdb/session.ts';
import { canonicalJson } from '../../../../shared/canonical-json.ts';
import type { Pipeline } from '../../../definition/declaration.ts';
import {
  type CaptureSet,
  capturesOf,
  type IndexedCapture,
  whyIncomplete,
} from '../../../extract/capture-sets.ts';
import { fill, list, openStage, rejectedSql, type Tables } from '../../workspace.ts';
import type { SilverDeps } from '../lines.ts';
import { namesOf, type Parents, parentValuesSql } from './parents.ts';

export type Arrivals = {
  /** The arrivals that remove the rows which they lack. */
  readonly whole: string;
  /** A join from the incoming rows `l` to their arrival `a` among those. */
  readonly joinToLines: string;
};

export const hasKeySql = ({ key }: Parents): string =>
  key.map(({ name }) => `${quoteName(name)} IS NOT NULL`).join(' AND ');

/**
 * Stores an arrival for each accepted record. It also has the parent's `newest` columns, `_registro`, `posicao`, and
 * `_deletes` if the record has no rows or deletes them.
 */
export const recordArrivals = (
  session: DuckSession,
  parents: Parents,
  { name, typed, faults, selected }: Tables<'typed' | 'faults'> & { name: string; selected: string },
): Promise<string> => {
  return fill(
    session,
    name,
    `SELECT * FROM (
       SELECT ${parentValuesSql(parents)}, _line AS _arrival, captura_id, _set, _seen_at, _registro, posicao,
         _outcome = 'delete' OR _registro NOT IN (SELECT _registro FROM ${selected}) AS _deletes
       FROM ${typed} WHERE _outcome IN ('row', 'delete') AND _registro NOT IN (${rejectedSql(faults)}))
     WHERE ${hasKeySql(parents)}`,
  );
};

/** Whether the API listed a parent's rows. A status such as 404, which `emptyOn` accepts, does not say that there are none. */
const isListed = (pages: readonly IndexedCapture[]): boolean =>
  pages.some(({ status }) => status === 200 || status === 204);

/** Returns the arrivals of parents whose rows are requested, such as `/orders/{slice.order}/items`. */
export const requestArrivals = async (
  deps: SilverDeps,
  { source }: Pipeline,
  parents: Parents,
  { sets, typed, faults }: Tables<'typed' | 'faults'> & { sets: readonly CaptureSet[] },
): Promise<Arrivals> => {
  const { session } = deps;
  const { key } = parents;
  const emptyOn = (source.kind === 'http' && source.emptyOn) || [];
  const captures =
    deps.responses ??
    (await capturesOf(
      deps.pool,
      sets.filter((set) => !whyIncomplete(set)),
    ));

  // A page of the list of parents lacks the parameters that its records give.
  const parameters = Object.keys((source.kind === 'http' && source.parent?.slice) || {});
  const requests = Map.groupBy(
    captures.filter(({ slice }) => parameters.every((name) => name in slice)),
    ({ setId, request, slice }) =>
      canonicalJson([setId, request, key.map((column) => slice[column.slice ?? ''] ?? null)]),
  );
  const listed = [...requests.values()].filter((pages) =>
    isListed(pages.filter(({ status }) => !emptyOn.includes(status ?? 0))),
  );

  const stage = await openStage(session, 'parent_pages', [
    ['_arrival', BIGINT],
    ['captura_id', VARCHAR],
    ['_set', VARCHAR],
    ['_seen_at', TIMESTAMPTZ],
    ...key.map(({ name }) => [quoteName(name), VARCHAR] as const),
  ]);
  for (const [arrival, pages] of listed.entries()) {
    for (const { captureId, setId, fetchedAt, slice } of pages) {
      const seenAt = timestampTZValue(BigInt(fetchedAt.getTime()) * 1000n);
      stage.add([
        BigInt(arrival),
        captureId,
        setId,
        seenAt,
        ...key.map((column) => slice[column.slice ?? ''] ?? null),
      ]);
    }
  }
  const pages = stage.close();

  // An empty list has no typed record, so its key is read from the request.
  const values = key.map(
    ({ name, declared, type }) =>
      `coalesce(any_value(t.${quoteName(declared)}), TRY_CAST(any_value(p.${quoteName(name)}) AS ${duckType(type)})) AS ${quoteName(name)}`,
  );
  const whole = await fill(
    session,
    'arrivals',
    `SELECT ${list(namesOf(key))}, _arrival, captura_id, _set, _seen_at FROM (
       SELECT ${values.join(', ')}, p._arrival, arg_max(p.captura_id, p._seen_at) AS captura_id,
         any_value(p._set) AS _set, max(p._seen_at) AS _seen_at
       FROM ${pages} p LEFT JOIN ${typed} t ON t.captura_id = p.captura_id AND t._set = p._set
       LEFT JOIN (${rejectedSql(faults)}) r ON r._registro = t._registro
       GROUP BY p._arrival HAVING count(r._registro) = 0)
     WHERE ${hasKeySql(parents)}`,
  );
  return {
    whole,
    joinToLines: `LEFT JOIN ${pages} p ON p.captura_id = l.captura_id AND p._set = l._set LEFT JOIN ${whole} a ON a._arrival = p._arrival`,
  };
};
