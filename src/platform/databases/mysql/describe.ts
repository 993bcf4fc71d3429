import { codeOf } from '../../../shared/errors.ts';
import { type Description, type Selection, subquerySql } from '../relation.ts';
import { mysqlColumn, mysqlName } from './columns.ts';
import type { MysqlSession } from './connection.ts';

const show = async (session: MysqlSession, what: string): Promise<Record<string, string>[]> => {
  const { rows, fields } = await session.query(`SHOW ${what}`);
  return rows.map((row) =>
    Object.fromEntries(fields.map((field, at) => [field.name, String(row[at] ?? '')])),
  );
};

/** The catalog lists only the columns on which the user has a privilege, so only a refusal shows that there are others. */
const mayReadAll = (session: MysqlSession, table: string): Promise<boolean> =>
  session.query(`SELECT * FROM ${table} LIMIT 0`).then(
    () => true,
    (error: unknown) => (/ACCESS_DENIED/.test(codeOf(error)) ? false : Promise.reject(error)),
  );

const describeTable = async (
  session: MysqlSession,
  name: string,
  isUtcZone: boolean,
): Promise<Description> => {
  const quoted = name.split('.').map(mysqlName).join('.');
  const declared = await show(session, `FULL COLUMNS FROM ${quoted}`);
  const indexParts = await show(session, `KEYS FROM ${quoted}`);

  const [table = '', database] = name.split('.').reverse();
  const alike = await show(
    session,
    `TABLE STATUS ${database ? `FROM ${mysqlName(database)}` : ''} LIKE '${table.replaceAll(/['\\]/g, '_')}'`,
  );
  const status =
    alike.find(({ Name }) => Name === table) ??
    alike.find(({ Name }) => Name?.toLowerCase() === table.toLowerCase());
  const isView = !status?.['Engine'];

  const readsAll = await mayReadAll(session, quoted);
  const granted = declared.filter(({ Privileges }) => readsAll || Privileges?.includes('select'));
  const names = granted.map(({ Field = '' }) => mysqlName(Field));
  const { fields } = await session.query(`SELECT ${names.join(', ') || '*'} FROM ${quoted} LIMIT 0`);

  const columns = fields.map((field, at) => {
    const { Type = '', Collation, Comment, Extra = '' } = granted[at] ?? {};
    return {
      ...mysqlColumn(field, {
        sourceType: Type,
        collation: isView ? Collation : undefined,
        isUtcSession: isUtcZone || !isView,
      }),
      identity: `${at + 1} ${Type}`,
      comment: Comment || null,
      isSetOnUpdate: /on update/i.test(Extra),
      isInvisible: /invisible/i.test(Extra),
      isIndexed: indexParts.some(
        (part) => part['Column_name'] === field.name && part['Seq_in_index'] === '1',
      ),
    };
  });
  return {
    name,
    comment: isView ? null : status?.['Comment'] || null,
    isComputed: isView,
    columns,
    denied: readsAll ? undefined : [],
    primaryKey: indexParts
      .filter((part) => part['Key_name'] === 'PRIMARY')
      .map((part) => part['Column_name'] ?? ''),
    fromSql: `${quoted} AS t`,
  };
};

/** Describes `pedidos`, `vendas.pedidos` or a query. `isUtcZone` says whether a view or query is evaluated in UTC. */
export const describeMysql = async (
  session: MysqlSession,
  selection: Selection,
  isUtcZone: boolean,
): Promise<Description> => {
  if ('table' in selection) return describeTable(session, selection.table, isUtcZone);

  const fromSql = `${subquerySql(selection.query)} AS t`;
  const { fields } = await session.query(`SELECT * FROM ${fromSql} LIMIT 0`);
  const columns = fields.map((field) => mysqlColumn(field, { sourceType: '', isUtcSession: isUtcZone }));
  return {
    name: '(query)',
    comment: null,
    isComputed: true,
    columns,
    denied: undefined,
    primaryKey: [],
    fromSql,
  };
};
