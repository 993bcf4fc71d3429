// The rules of Athena's user guide that Trino does not apply: "Query Apache Iceberg tables", "Supported data types for
// Iceberg tables in Athena" and "Considerations and limitations for SQL queries".

/** The parts of an Iceberg metadata file that the rules need. */
export type IcebergMetadata = {
  'format-version': number;
  'current-schema-id': number;
  schemas: { 'schema-id': number; fields: Field[] }[];
  snapshots?: { summary: Record<string, string> }[];
};

type Field = { name: string; type: string | object };

/** Looks a table up in Glue. */
export type FindTable = (database: string, table: string) => Promise<IcebergMetadata | undefined>;

/** An error that Athena attributes to the user. */
export class UserError extends Error {}

const name = String.raw`(?:"(?:[^"]|"")+"|\w+)`;
const literal = `'(?:[^']|'')*'`;
const clause =
  'WHERE|GROUP|ORDER|HAVING|LIMIT|OFFSET|UNION|EXCEPT|INTERSECT|JOIN|LEFT|RIGHT|FULL|INNER|CROSS|ON|USING|WINDOW';
/**
 * Matches a table that an SQL statement reads, with its alias. String literals and comments match first, so
 * that their text is skipped.
 */
const source = new RegExp(
  String.raw`${literal}|--.*|((?:(?<!DELETE\s+)\bFROM|\bJOIN|\bUSING|,)\s*)(${name})\.(${name})(\s+(?!(?:${clause})\b)${name})?`,
  'gi',
);
const write = new RegExp(
  String.raw`^\s*(INSERT\s+INTO|MERGE\s+INTO|DELETE\s+FROM|UPDATE)\s+(${name})\.(${name})\s*(?:\((${name}(?:\s*,\s*${name})*)\))?`,
  'i',
);

const unquoted = (text: string): string => text.replace(/^"|"$/g, '').replaceAll('""', '"').toLowerCase();
const quoted = (text: string): string => `"${text.replaceAll('"', '""')}"`;

const isTimestamp = ({ type }: Field): boolean => type === 'timestamp' || type === 'timestamptz';

/**
 * Whether Athena rejects a field's type. Nested timestamps count as unsupported, because the stand-in cannot
 * truncate them.
 */
const isUnsupported = (field: Field): boolean =>
  !isTimestamp(field) &&
  /(^|"(type|element|key|value)":)"(time|timestamp\w*|uuid|fixed\[\d+\])"/.test(JSON.stringify(field.type));

const fieldsOf = (metadata: IcebergMetadata): Field[] => {
  if (metadata['format-version'] !== 2)
    throw new UserError('NOT_SUPPORTED: only Iceberg v2 tables are supported');
  return metadata.schemas.find((each) => each['schema-id'] === metadata['current-schema-id'])?.fields ?? [];
};

/**
 * Returns SQL for a column as Athena reads it. An unsupported type fails the query only if the query uses the
 * column.
 */
const athenaValue = (field: Field): string => {
  const column = quoted(field.name);
  if (isTimestamp(field)) return `date_trunc('millisecond', ${column}) AS ${column}`;
  return isUnsupported(field)
    ? `IF(${column} IS NULL, ${column}, fail('NOT_SUPPORTED: unsupported column type')) AS ${column}`
    : column;
};

/** Replaces each table that has timestamps or unsupported types with a subquery of what Athena would read. */
const withAthenaReads = async (sql: string, find: FindTable): Promise<string> => {
  let [rewritten, at] = ['', 0];
  for (const { 0: all, 1: before, 2: database, 3: table, 4: alias, index } of sql.matchAll(source)) {
    const metadata = database && table ? await find(unquoted(database), unquoted(table)) : undefined;
    const fields = metadata ? fieldsOf(metadata) : [];
    if (!fields.some((field) => isTimestamp(field) || isUnsupported(field))) continue;
    const values = [...fields.map(athenaValue), ...(sql.includes('"$path"') ? ['"$path"'] : [])];
    rewritten += `${sql.slice(at, index)}${before}(SELECT ${values.join(', ')} FROM ${database}.${table})${alias ?? ` ${table}`}`;
    at = index + all.length;
  }
  return rewritten + sql.slice(at);
};

/**
 * Rewrites a statement so that Trino behaves as Athena would, and returns it with the table that it writes,
 * if any. DDL is rejected, because Athena uses Hive's DDL, which the stand-in does not implement.
 * @throws UserError if Athena would reject the statement
 */
export const asAthenaRuns = async (
  sql: string,
  find: FindTable,
): Promise<{ sql: string; target?: [database: string, table: string] }> => {
  const [head, verb = '', database = '', table = '', listed] = write.exec(sql) ?? [];
  if (head === undefined) {
    if (!/^(\s|\(|--.*\n)*(SELECT|WITH|VALUES)\b/i.test(sql))
      throw new UserError('NOT_SUPPORTED: queries of this type are not supported');
    return { sql: await withAthenaReads(sql, find) };
  }
  const target: [string, string] = [unquoted(database), unquoted(table)];
  const metadata = await find(...target);
  if (!metadata) throw new UserError(`TABLE_NOT_FOUND: ${target.join('.')} does not exist`);
  const fields = fieldsOf(metadata);
  if (fields.some(isUnsupported)) throw new UserError('NOT_SUPPORTED: unsupported column type');
  const rest = await withAthenaReads(sql.slice(head.length), find);
  if (!/^INSERT/i.test(verb) || !fields.some(isTimestamp)) return { sql: `${head}${rest}`, target };
  const names =
    listed?.match(new RegExp(name, 'g'))?.map(unquoted) ?? fields.map((field) => field.name.toLowerCase());
  const values = names.map((each) =>
    athenaValue(fields.find((field) => field.name.toLowerCase() === each) ?? { name: each, type: 'string' }),
  );
  return {
    sql: `${head} SELECT ${values.join(', ')} FROM (${rest}\n) AS written (${names.map(quoted).join(', ')})`,
    target,
  };
};

/** @throws UserError if Athena would refuse a view with these columns, which it must store as Hive types */
export const checkViewColumns = (columns: readonly { name: string; type: string }[]): void => {
  const refused = columns.find(({ type }) => type.startsWith('time') && type !== 'timestamp(3)');
  if (refused)
    throw new UserError(
      `Invalid column type for column ${refused.name}: Unsupported Hive type: ${refused.type}`,
    );
};
