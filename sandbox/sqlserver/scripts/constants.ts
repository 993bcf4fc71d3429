import { unquoted } from '../../../src/migrate/tsql/tokens.ts';
import type { Db } from '../../../src/platform/postgres/pool.ts';
import { pathAt } from '../create-table.ts';
import { isWord, type Node, sourceText, splitAtCommas, treeOf } from '../dialect.ts';
import { pathSql } from '../storage.ts';
import { type DateFormat, type DateReading, type ReadDate, readDate } from './dates.ts';

// Finds the constants that a statement converts to dates, bits or binary values, and rewrites them so that PostgreSQL reads them
// as SQL Server would.

type Column = { readonly name: string; readonly type: string; readonly isListed: boolean };

type Context = {
  readonly reading: DateReading;
  /** The columns of the table that the statement changes. */
  readonly columns: readonly Column[];
  readonly onRead: (date: ReadDate) => void;
};

/** The formats of CONVERT's numeric styles, with and without the century. */
const styleFormats: Readonly<Record<number, DateFormat>> = {
  ...{ 1: 'mdy', 10: 'mdy', 3: 'dmy', 4: 'dmy', 5: 'dmy' },
  ...{ 2: 'ymd', 11: 'ymd', 20: 'ymd', 21: 'ymd', 23: 'ymd', 26: 'ymd', 27: 'ymd' },
};

const textOf = (nodes: readonly Node[]): string => nodes.map(sourceText).join('');

const solid = (nodes: readonly Node[]): Node[] => nodes.filter(({ kind }) => kind !== 'space');

const nameOf = (node: Node | undefined): string => (node ? unquoted(sourceText(node)).toLowerCase() : '');

const typeOf = ({ columns }: Context, node: Node | undefined): string =>
  columns.find(({ name }) => name === nameOf(node))?.type ?? '';

/** Rewrites a value of `type`. */
const value = (context: Context, nodes: readonly Node[], type: string): string => {
  const [only, more] = solid(nodes);
  const constant = only && !more ? sourceText(only) : '';
  if (type === 'bit' && /^N?'(true|false)'$/i.test(constant)) return /true/i.test(constant) ? ' 1 ' : ' 0 ';
  const written = type === 'bit' ? textOf(solid(nodes)) : '';
  if (/^[+-]?\d*\.?\d+$/.test(written)) return Number(written) === 0 ? ' 0 ' : ' 1 ';
  if (/^binary\b/.test(type) && /^\d{1,9}$/.test(constant)) {
    // An integer is padded or cut on the left.
    const digits = 2 * Number(/\d+/.exec(type)?.[0] ?? 1);
    return ` 0x${Number(constant).toString(16).padStart(digits, '0').slice(-digits)} `;
  }
  if (only?.kind !== 'text' || more || !/^(small)?date/.test(type)) return rewrite(context, nodes);

  const text = only.text.replace(/^N?'|'$/gi, '');
  // These types may be stored as text, so PostgreSQL does not read the unseparated form, which is `yyyymmdd` in every language.
  if (/^datetime(2|offset)/.test(type) && /^\d{8}( |$)/.test(text)) {
    return ` '${text.replace(/^(\d{4})(\d\d)/, '$1-$2-')}' `;
  }

  const date = readDate(text, type, context.reading);
  if (date) context.onRead(date);
  return date ? ` '${date.text}' ` : textOf(nodes);
};

/** Removes the currency symbol of money constants, such as `$19.99`. */
const withoutCurrency = (nodes: readonly Node[]): string =>
  nodes
    .map((node, at) => {
      if (node.kind === 'group') return `(${withoutCurrency(node.nodes)})`;

      const next = nodes[at + 1];
      const isCurrency = node.text === '$' && next?.kind === 'other' && /^[\d.-]/.test(next.text);
      return isCurrency ? '' : node.text;
    })
    .join('');

const cast = (context: Context, nodes: readonly Node[]): string => {
  const as = nodes.findLastIndex((node) => isWord(node, 'as'));
  return value(context, nodes.slice(0, as), nameOf(solid(nodes.slice(as + 1))[0])) + textOf(nodes.slice(as));
};

const convert = (context: Context, nodes: readonly Node[]): string => {
  const [type = [], given = [], style] = splitAtCommas(nodes);
  const format = style && styleFormats[Number(textOf(style)) % 100];
  // A style never makes a constant that starts with its year a `ydm` one.
  const own = format ? { ...context, reading: { format, isYearDayMonth: false }, onRead: () => {} } : context;
  return [textOf(type), value(own, given, nameOf(solid(type)[0])), ...(style ? [textOf(style)] : [])].join(
    ',',
  );
};

const rewrite = (context: Context, nodes: readonly Node[]): string => {
  const before: Node[] = [];
  let rowTypes: string[] | undefined;

  const group = (inner: readonly Node[]): string => {
    if (rowTypes)
      return splitAtCommas(inner)
        .map((each, at) => value(context, each, rowTypes?.[at] ?? ''))
        .join(',');
    if (isWord(before.at(-1), 'cast')) return cast(context, inner);
    return isWord(before.at(-1), 'convert') ? convert(context, inner) : rewrite(context, inner);
  };

  const parts = nodes.map((node) => {
    if (node.kind === 'space') return node.text;
    const previous = before.at(-1);
    if (isWord(node, 'values') && before.some((each) => isWord(each, 'insert')))
      rowTypes =
        previous?.kind === 'group'
          ? splitAtCommas(previous.nodes).map((each) => typeOf(context, solid(each)[0]))
          : context.columns.filter(({ isListed }) => isListed).map(({ type }) => type);

    // The operand of `column = '…'`, in SET or WHERE.
    const isOperand = node.kind === 'text' && previous?.kind === 'other' && /[<=>]/.test(previous.text);
    const type = isOperand
      ? typeOf(
          context,
          before.findLast(({ kind }) => kind !== 'other'),
        )
      : '';
    const text =
      node.kind === 'group' ? `(${group(node.nodes)})` : type ? value(context, [node], type) : node.text;
    before.push(node);
    return text;
  });
  return parts.join('');
};

/**
 * Rewrites the constants of an INSERT, UPDATE, DELETE or MERGE that SQL Server converts implicitly.
 * @throws DateOrderError
 */
export const withTypedConstants = async (
  db: Db,
  written: string,
  options: Omit<Context, 'columns'>,
): Promise<string> => {
  const sql = written.includes('$') ? withoutCurrency(treeOf(written)) : written;
  const [head] = /^(insert|update|delete|merge)\s+((into|from)\s+)?/i.exec(sql) ?? [];
  if (head === undefined) return sql;

  const { rows: columns } = await db.query<Column>(
    `SELECT attname AS name, declared AS type, attidentity = '' AND attgenerated = '' AS "isListed"
     FROM pg_attribute JOIN sys.columns ON object_id = attrelid::integer AND column_id = attnum
     WHERE attrelid = to_regclass($1) ORDER BY attnum`,
    [pathSql(pathAt(treeOf(sql.slice(head.length, head.length + 400)), 0).path)],
  );
  // PostgreSQL would round a fraction to 0 before the trigger of a `bit` column sees it.
  const mayRoundBit = columns.some(({ type }) => type === 'bit') && /(?<!\d)0*\.\d/.test(sql);
  const mayConvert =
    mayRoundBit ||
    /'(\s*\d+[/.-]\d+[/.-]\d|\d{8}[ ']|true'|false')|\bbit\b/i.test(sql) ||
    columns.some(({ type }) => /^binary\b/.test(type));
  return mayConvert ? rewrite({ ...options, columns }, treeOf(sql)) : sql;
};
