import pg from 'pg';
import { copyOutOf } from '../../postgres/copy.ts';
import { isNumeric, listSql, type Relation, type RelationRequest, type TextRow } from '../relation.ts';
import { isOffset } from '../zone.ts';
import { describePostgres } from './describe.ts';
import { textSettings } from './values.ts';

const unparsed = { getTypeParser: () => String } as pg.CustomTypesConfig;

/** PostgreSQL would read a bare offset with the opposite sign, as POSIX does. */
const zoneSql = (zone: string): string =>
  `SET LOCAL TIME ZONE ${isOffset(zone) ? `INTERVAL '${zone}' HOUR TO MINUTE` : pg.escapeLiteral(zone)}`;

/** Opens a relation in the client's transaction. Its settings end with it, so a pooler passes none to other clients. */
export const postgresRelation = async (db: pg.Client, request: RelationRequest): Promise<Relation> => {
  const query = async (text: string): Promise<TextRow[]> =>
    (await db.query<TextRow>({ text, rowMode: 'array', types: unparsed })).rows;

  await db.query(textSettings.map((setting) => `SET LOCAL ${setting}`).join('; '));
  const serverZone = String((await query('SHOW TimeZone'))[0]?.[0]);
  const described = await describePostgres(db, request);
  const { fromSql, isComputed, primaryKey } = described;
  const zone = isComputed ? (request.zone ?? 'server') : 'UTC';
  if (zone !== 'server') await db.query(zoneSql(zone));

  const page: Relation['page'] = async ({ columns, key, after, limit, where }) => {
    const order = listSql(key, 'orderSql');
    const start = after && key.map(({ literal }, at) => literal(after[at] ?? '')).join(', ');
    const rows = await query(
      `SELECT ${listSql(columns, 'valueSql')}, ${listSql(key, 'positionSql')} FROM ${fromSql}
       WHERE ${where} ${start ? `AND (${order}) > (${start})` : ''}
       ORDER BY ${order} FETCH FIRST ${limit} ROWS ${primaryKey.length > 0 ? 'ONLY' : 'WITH TIES'}`,
    );
    return { rows, next: rows[limit - 1]?.slice(columns.length).map(String) ?? null };
  };

  const copy: Relation['copy'] = (columns) => {
    const cells = columns.map(({ type, valueSql }) =>
      type === 'binary' ? `encode(${valueSql}, 'hex')` : valueSql,
    );
    const select = `SELECT row_number() OVER (), ${cells.join(', ')} FROM ${fromSql}`;
    return {
      chunks: copyOutOf(db, `COPY (${select}) TO STDOUT (FORMAT csv)`),
      fits: () => false,
      mayHaveZeroDates: () => false,
    };
  };

  const minusSql: Relation['minusSql'] = (column, position, amount) =>
    `${column.literal(position)} - ${pg.escapeLiteral(amount)}::${isNumeric(column) ? 'numeric' : 'interval'}`;

  return { ...described, serverZone, query, page, copy, minusSql };
};
