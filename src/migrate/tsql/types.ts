/**
 * Splits a T-SQL type into name and arguments: `decimal(28,13)` → decimal, [28, 13]. `max` is an ordinary
 * argument.
 */
export const partsOf = (type: string): { name: string; args: string[] } => {
  const [, name = type, args] = /^\s*([\w ]+?)\s*(?:\(([^)]*)\))?\s*$/.exec(type) ?? [];
  return {
    name: name.toLowerCase(),
    args: args === undefined ? [] : args.split(',').map((arg) => arg.trim()),
  };
};

const plain: Readonly<Record<string, string>> = {
  bit: 'boolean',
  tinyint: 'smallint',
  smallint: 'smallint',
  int: 'integer',
  bigint: 'bigint',
  money: 'numeric(19,4)',
  smallmoney: 'numeric(10,4)',
  float: 'double precision',
  real: 'real',
  date: 'date',
  datetime: 'timestamp(3)',
  smalldatetime: 'timestamp(0)',
  uniqueidentifier: 'uuid',
  image: 'bytea',
  binary: 'bytea',
  varbinary: 'bytea',
  rowversion: 'bytea',
  timestamp: 'bytea',
  text: 'text',
  ntext: 'text',
  // Stored as text: SQL Server has already normalised whitespace and prolog, and PostgreSQL's `xml` type
  // would change them again.
  xml: 'text',
  sysname: 'varchar(128)',
};

/** Returns the fractional-second precision, capped at PostgreSQL's 6 digits; a seventh digit is lost. */
const seconds = (args: readonly string[]): number => Math.min(6, Number(args[0] ?? 7));

/**
 * Returns the PostgreSQL type that stores a SQL Server type exactly or with the least loss. Returns undefined
 * if there is none; the column must then be converted in the query.
 */
export const targetType = (type: string): string | undefined => {
  const { name, args } = partsOf(type);
  const length = args[0] === 'max' ? undefined : (args[0] ?? '1');
  switch (name) {
    case 'decimal':
    case 'numeric':
      return `numeric(${args[0] ?? 18},${args[1] ?? 0})`;
    case 'time':
      return `time(${seconds(args)})`;
    case 'datetime2':
      return `timestamp(${seconds(args)})`;
    case 'datetimeoffset':
      return `timestamptz(${seconds(args)})`;
    case 'char':
    case 'nchar':
      return `char(${length})`;
    case 'varchar':
    case 'nvarchar':
      return length === undefined ? 'text' : `varchar(${length})`;
    default:
      return plain[name];
  }
};

/** Whether values of the type are text, which the two databases sort in different ways. */
export const isText = (type: string): boolean =>
  /^(n?(var)?char|n?text|xml|sysname)$/.test(partsOf(type).name);

/** Whether a value of the type may have more digits of a second than PostgreSQL holds. */
export const hasHundredNanoseconds = (type: string): boolean => {
  const { name, args } = partsOf(type);
  return /^(time|datetime2|datetimeoffset)$/.test(name) && Number(args[0] ?? 7) === 7;
};
