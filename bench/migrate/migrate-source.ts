import { encodingOf } from '../../sandbox/sqlserver/encode.ts';
import { resultSetBytes, serveTds } from '../../sandbox/sqlserver/server.ts';

// A SQL Server stand-in that serves a table of instalments from memory, so that only the client that reads it
// is measured. Run as a process, it takes a row count, prints its port and serves that many rows.

export const instalmentColumns = [
  ['Id', 'bigint'],
  ['Grupo', 'char(6)'],
  ['Cota', 'smallint'],
  ['Versao', 'tinyint'],
  ['Numero', 'smallint'],
  ['Vencimento', 'date'],
  ['FundoComum', 'money'],
  ['Taxa', 'money'],
  ['Reserva', 'money'],
  ['Seguro', 'money'],
  ['Indice', 'decimal(28,13)'],
  ['PagaEm', 'datetime2(3)'],
  ['Observacao', 'nvarchar(80)'],
  ['Canal', 'varchar(20)'],
] as const;

/** Number of distinct instalments. Later rows repeat them with a new `Id`. */
export const rowsInBlock = 1_000;

/** The values of a row, as PostgreSQL prints them. */
export const instalment = (n: number): (string | null)[] => [
  String(n),
  `G${String(n % 40).padStart(5, '0')}`,
  String(n % 900),
  '0',
  String(1 + (n % 80)),
  `20${20 + (n % 9)}-0${1 + (n % 9)}-15`,
  `${500 + (n % 700)}.${n % 90}`,
  `${75 + (n % 9)}.5`,
  '10.25',
  '3.1234',
  `1.${String(n * 7_919).padStart(13, '0')}`,
  n % 3 ? `2026-0${1 + (n % 9)}-15 10:20:30.123` : null,
  n % 5 ? null : `acordo nº ${n}, São Paulo`,
  ['boleto', 'débito', 'pix'][n % 3] ?? 'pix',
];

async function* each<Item>(items: Iterable<Item>): AsyncGenerator<Item[]> {
  for (const item of items) yield [item];
}

/**
 * Returns the column type that the query requests. pgloader reads dates as text, and a bigint as a numeric.
 */
const requestedType = (sql: string, name: string, type: string): string =>
  sql.includes(`convert(varchar(30), [${name}]`)
    ? 'varchar(30)'
    : sql.includes(`cast([${name}] as numeric(20))`)
      ? 'numeric(20)'
      : type;

/**
 * Returns a generator of the encoded result set for `rows` instalments, with the column types that `sql`
 * requests.
 */
export const openInstalments = async (sql: string, rows: number): Promise<() => Iterable<Buffer>> => {
  const columns = instalmentColumns.map(([name, type]) => ({
    name,
    encoding: encodingOf(requestedType(sql, name, type)),
  }));
  const block = Array.from({ length: rowsInBlock }, (_, at) => instalment(at + 1));
  const [head = Buffer.alloc(0), ...encoded] = await Array.fromAsync(
    resultSetBytes({ columns, rows: each(block) }),
  );
  const end = encoded.pop() ?? Buffer.alloc(0);
  const body = Buffer.concat(encoded);
  // The `Id` value follows the row token, a length byte and, for a numeric, a sign byte.
  const before = requestedType(sql, 'Id', '') === '' ? 2 : 3;
  let length = 0;
  const idOffsets = encoded.map((row) => {
    length += row.length;
    return length - row.length + before;
  });
  return function* () {
    yield head;
    for (let id = 1; id <= rows; ) {
      const numbered = Buffer.from(body);
      for (const place of idOffsets) numbered.writeUInt32LE(id++, place);
      yield numbered;
    }
    yield end;
  };
};

if (import.meta.main) {
  const answer = await openInstalments('', Number(process.argv[2]));
  // Drivers first send connection setup statements, which return no rows.
  const { port } = await serveTds({
    answer: async (sql) => (/^(SELECT)?$/.test(sql.trim()) ? answer() : undefined),
  });
  console.log(port);
}
