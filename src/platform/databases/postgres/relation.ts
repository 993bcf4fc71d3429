import pg from 'pg';
import { copyOutOf } from '../../postgres/copy.ts';
import { isNumeric, listSql, type Relation, type RelationRequest, type TextRow } from '../relation.ts';
import { isOffset } from '../zone.ts';
import { copyPage } from './copy-page.ts';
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
  const [[serverZone, version] = []] = await query(
    "SELECT current_setting('TimeZone'), current_setting('server_version_num')",
  );
  const described = await describePostgres(db, request);
  const { fromSql, isComputed, primaryKey } = described;
  const zone = isComputed ? (request.zone ?? 'server') : 'UTC';
  if (zone !== 'server') await db.query(zoneSql(zone));

  const page: Relation['page'] = async ({ columns, key, after, limit, where }) => {
    const order = listSql(key, 'orderSql');
    const compareSql = (operator: '>' | '<=', positions: readonly (string | null)[]): string =>
      `AND (${order}) ${operator} (${key.map(({ literal }, at) => literal(positions[at] ?? '')).join(', ')})`;
    const remaining = `${listSql(key, 'positionSql')} FROM ${fromSql} WHERE ${where} ${after ? compareSql('>', after) : ''}`;

    const mayRepeatKeys = primaryKey.length === 0;
    let ending = `ORDER BY ${order} FETCH FIRST ${limit} ROWS ${mayRepeatKeys ? 'WITH TIES' : 'ONLY'}`;
    if (mayRepeatKeys && Number(version) < 130_000) {
      // Servers before version 13 lack WITH TIES, so the page's last key is found first.
      const [lastKey] = await query(`SELECT ${remaining} ORDER BY ${order} LIMIT 1 OFFSET ${limit - 1}`);
      ending = `${lastKey ? compareSql('<=', lastKey) : ''} ORDER BY ${order}`;
    }

    const select = `SELECT ${listSql(columns, 'valueSql')}, ${remaining} ${ending}`;
    const { json, rows, last } = await copyPage(db, select, columns);
    return { json, rows, next: rows < limit ? null : last };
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

  // Without the subquery, PostgreSQL would convert every row's value to text before it sorts them.
  const greatestSql: Relation['greatestSql'] = ({ positionSql, orderSql }, where) =>
    `SELECT ${positionSql} FROM (SELECT ${orderSql} FROM ${fromSql} WHERE ${where} ORDER BY 1 DESC LIMIT 1) AS t`;

  const minusSql: Relation['minusSql'] = (column, position, amount) =>
    `${column.literal(position)} - ${pg.escapeLiteral(amount)}::${isNumeric(column) ? 'numeric' : 'interval'}`;

  return { ...described, serverZone: String(serverZone), query, page, copy, greatestSql, minusSql };
};
