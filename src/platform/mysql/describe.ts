import { mysqlName, mysqlTable } from './columns.ts';
import type { MysqlSession } from './connection.ts';

export type MysqlTable = {
  readonly comment: string | null;
  /** Includes the invisible columns that `SELECT *` omits, such as a generated primary key. */
  readonly columns: readonly {
    readonly name: string;
    readonly sourceType: string;
    readonly comment: string | null;
    readonly isSetOnUpdate: boolean;
  }[];
  /** The columns of the primary key, in its order. */
  readonly key: readonly string[];
};

/** Reads the definition of a table or view. */
export const describeMysqlTable = async (session: MysqlSession, name: string): Promise<MysqlTable> => {
  const show = async (sql: string): Promise<Record<string, string>[]> => {
    const { rows, fields } = await session.query(sql);
    return rows.map((row) =>
      Object.fromEntries(fields.map((field, at) => [field.name, String(row[at] ?? '')])),
    );
  };

  const columns = await show(`SHOW FULL COLUMNS FROM ${mysqlTable(name)}`);
  const key = await show(`SHOW KEYS FROM ${mysqlTable(name)} WHERE Key_name = 'PRIMARY'`);
  const [table = '', database] = name.split('.').reverse();
  const [status] = await show(
    `SHOW TABLE STATUS ${database ? `FROM ${mysqlName(database)}` : ''} LIKE '${table.replaceAll(/['\\]/g, '_')}'`,
  ).then((tables) => tables.filter(({ Name, Engine }) => Name === table && Engine !== ''));

  return {
    comment: status?.['Comment'] || null,
    columns: columns.map(({ Field = '', Type = '', Comment, Extra = '' }) => ({
      name: Field,
      sourceType: Type,
      comment: Comment || null,
      isSetOnUpdate: /on update/i.test(Extra),
    })),
    key: key.map((part) => part['Column_name'] ?? ''),
  };
};
