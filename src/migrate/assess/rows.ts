import { differs, type Finding, refused } from '../plan/finding.ts';
import { parentOf, type SourceForeignKey } from '../plan/model.ts';
import type { PlanColumn } from '../plan/plan-file.ts';
import type { TableDesign } from '../plan/tables.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { retryDeadlocks, SqlServerError } from '../sqlserver/errors.ts';
import { newReadProgress } from '../sqlserver/result-set.ts';
import { bracketed, bracketedPath } from '../tsql/names.ts';
import { hasHundredNanoseconds, isText } from '../tsql/types.ts';

// Finds the migration obstacles that require scanning the rows.

const showing = ({ source, table }: TableDesign, column: string, condition: string): string => {
  const key = source.indexes
    .find(({ kind }) => kind === 'primary key')
    ?.columns.map(({ name }) => bracketed(name));
  return `SELECT ${key?.join(', ') ?? '*'}, ${bracketed(column)} FROM ${bracketedPath(table.source)} WHERE ${condition}`;
};

const cut = (design: TableDesign, column: string, values: number): Finding => ({
  id: `cut:${design.table.source}.${column}`,
  kind: 'loses',
  words: 'The seventh decimal of the seconds is cut: PostgreSQL stores microseconds',
  values,
  sql: showing(design, column, `DATEPART(ns, ${bracketed(column)}) % 1000 <> 0`),
  advice: 'Accept it in plan.json, or read the column as text',
});

const unstorable = (design: TableDesign, column: string, values: number): Finding => {
  const binary = `${bracketed(column)} COLLATE Latin1_General_BIN2`;
  const condition = `CHARINDEX(NCHAR(0), ${binary}) > 0 OR PATINDEX(N'%[' + NCHAR(55296) + N'-' + NCHAR(57343) + N']%', ${binary}) > 0`;
  return {
    ...refused(
      `unstorable:${design.table.source}.${column}`,
      'Values contain U+0000 or an unpaired surrogate, which PostgreSQL cannot store',
      'Fix the rows, or set "unstorable": "strip" or "escape" on the column in plan.json and accept this finding',
    ),
    values,
    sql: showing(design, column, condition),
  };
};

/**
 * Scans a table for values that PostgreSQL cannot store exactly. Computed columns are read too, because an
 * expression that fails for any row would stop the migration.
 */
const lossFindings = async (
  server: SqlServer,
  design: TableDesign,
  progress: (rows: number) => void,
): Promise<Finding[]> => {
  const { table } = design;
  const mayLose = ({ type, read }: PlanColumn): boolean =>
    hasHundredNanoseconds(type) || isText(type) || read !== undefined;
  const counted = table.columns.filter(mayLose);
  const list = [...counted, ...table.computed].map(({ source, read }) => read ?? bracketed(source));
  if (list.length === 0) return [];
  const reading = newReadProgress();
  let reported = 0;
  for await (const _ of server.read(
    `SELECT ${list.join(', ')} FROM ${bracketedPath(table.source)}`,
    reading,
  )) {
    progress(reading.rows - reported);
    reported = reading.rows;
  }
  return counted.flatMap(({ source }, at) => {
    const losses = reading.losses[at];
    return [
      ...(losses?.cut ? [cut(design, source, losses.cut)] : []),
      ...(losses?.unstorable ? [unstorable(design, source, losses.unstorable)] : []),
    ];
  });
};

/**
 * Matches, in COPY text, a control character (which the two databases sort or ignore differently) or a
 * character beyond U+FFFF.
 */
const oddInKey = /(?<!\\)(\\\\)*\\[bfnrtv]|[^\n\P{Cc}]|[\u{10000}-\u{10ffff}]/u;

const keyFindings = async (server: SqlServer, { source, table }: TableDesign): Promise<Finding[]> => {
  const unique = source.indexes.filter(({ kind }) => kind !== 'index').flatMap(({ columns }) => columns);
  const findings: Finding[] = [];
  for (const column of table.columns) {
    if (
      !isText(column.type) ||
      column.read !== undefined ||
      !unique.some(({ name }) => name === column.source)
    )
      continue;
    let values = 0;
    const sql = `SELECT ${bracketed(column.source)} FROM ${bracketedPath(table.source)}`;
    for await (const block of server.read(sql, newReadProgress()))
      values += block
        .toString()
        .split('\n')
        .filter((line) => oddInKey.test(line)).length;
    const finding = differs(
      `key-text:${table.source}.${column.source}`,
      'Key values contain control characters or characters beyond U+FFFF, which PostgreSQL may order or compare differently',
      'Fix the rows. If validate reports the table, set its "key" to [] in plan.json',
    );
    if (values > 0) findings.push({ ...finding, values });
  }
  return findings;
};

/** SQL Server matches `'SP '` with `'SP'`; a foreign key on `varchar` in PostgreSQL does not. */
const blankFindings = async (
  server: SqlServer,
  { table }: TableDesign,
  key: SourceForeignKey,
): Promise<Finding[]> => {
  const pairs = key.columns.map((name, at) => ({
    child: `c.${bracketed(name)}`,
    parent: `p.${bracketed(key.references.columns[at] ?? '')}`,
    isVariable: table.columns.some(({ source, type }) => source === name && /^n?varchar/.test(type)),
  }));
  if (!pairs.some(({ isVariable }) => isVariable)) return [];
  const equal = pairs.map(({ child, parent, isVariable }) =>
    isVariable ? `RTRIM(${child}) = RTRIM(${parent})` : `${child} = ${parent}`,
  );
  const blanks = (value: string): string => `DATALENGTH(${value}) - DATALENGTH(RTRIM(${value}))`;
  const unequal = pairs
    .filter(({ isVariable }) => isVariable)
    .map(({ child, parent }) => `${blanks(child)} <> ${blanks(parent)}`);
  const rest = `FROM ${bracketedPath(table.source)} c JOIN ${bracketedPath(parentOf(key))} p ON ${equal.join(' AND ')} WHERE ${unequal.join(' OR ')}`;
  const [[count] = []] = await server.query(`SELECT COUNT_BIG(*) ${rest}`);
  if (count === '0') return [];
  const finding = (key.trusted ? refused : differs)(
    `blanks:${table.source}.${key.name}`,
    'Rows differ from their parent by trailing blanks, which violates the foreign key in PostgreSQL',
    'Update them to the exact value of the parent',
  );
  return [{ ...finding, values: Number(count), sql: `SELECT c.* ${rest}` }];
};

const largestValue = async (server: SqlServer, { table }: TableDesign): Promise<number> => {
  const large = table.columns.filter(({ type }) => /\(max\)$|^(n?text|image|xml)$/.test(type));
  if (large.length === 0) return 0;
  const sizes = large.map(({ source }) => `MAX(DATALENGTH(${bracketed(source)}))`);
  const [row = []] = await server.query(`SELECT ${sizes.join(', ')} FROM ${bracketedPath(table.source)}`);
  return Math.max(...row.map(Number));
};

/**
 * Scans the rows of a source table for migration obstacles. `lobBytes` is the size of its largest
 * large-object value.
 */
export const assessRows = async (
  server: SqlServer,
  design: TableDesign,
  progress: (rows: number) => void,
): Promise<{ findings: Finding[]; lobBytes: number }> => {
  const { source, table, items } = design;
  const isMoved = ({ name }: SourceForeignKey): boolean =>
    items.some((item) => item.name === `${table.source}.${name}` && item.status === 'moved');
  try {
    return await retryDeadlocks(async () => {
      const findings = [
        ...(await lossFindings(server, design, progress)),
        ...(await keyFindings(server, design)),
      ];
      for (const key of source.foreignKeys.filter(isMoved))
        findings.push(...(await blankFindings(server, design, key)));
      return { findings, lobBytes: await largestValue(server, design) };
    });
  } catch (error) {
    if (!(error instanceof SqlServerError)) throw error;
    const advice = 'Fix the cause in the source, or leave the table out with --exclude';
    return { findings: [refused(`unreadable:${table.source}`, error.message, advice)], lobBytes: 0 };
  }
};
