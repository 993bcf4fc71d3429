import type { Db } from '../../platform/postgres/pool.ts';
import type { PlanSql } from '../plan/plan-folder.ts';
import {
  closingAt,
  describeStatement,
  type Item,
  itemsOf,
  type Span,
  spansOf,
  statementsOf,
  storedIdentifier,
} from '../plan/statements.ts';
import { changedFiles } from '../state/applied.ts';
import { maxNameBytes, quoted } from '../tsql/names.ts';
import type { MigrateRequest } from './deps.ts';

// A file of ddl/ runs once, but people drop constraints while they test, and another tool's tables may never have had them.
// Each run therefore looks for what the files declare and the target lacks.

/** A constraint, index, NOT NULL or default that a statement gives a table. */
type Declared = {
  /** The table, spelled as in the SQL. */
  readonly table: string;
  /** As `presentParts` lists it. */
  readonly fact: string;
  /** Its name or its column's, or its table's if it is an unnamed index. */
  readonly name: string;
  readonly repair: string;
};

const afterDefault = /^(not|null|collate|constraint|check|unique|primary|references)$/i;

/** The NOT NULL and the default of one item of a CREATE TABLE. */
const columnParts = (sql: string, span: Span, table: string, { tokens, from }: Item): Declared[] => {
  const [column = ''] = tokens;
  if (/^(constraint|check|unique|primary|foreign|exclude|like)$/i.test(column)) {
    return [];
  }

  const outer: { at: number; word: string }[] = [];
  for (let at = 1; at < tokens.length; at = closingAt(tokens, at) + 1) {
    outer.push({ at, word: tokens[at]?.toLowerCase() ?? '' });
  }

  const name = storedIdentifier(column);
  const declared = (kind: string, clause: string): Declared => ({
    table,
    name,
    fact: `${kind} ${name}`,
    repair: `ALTER TABLE ${table.replace(' . ', '.')} ALTER ${column} SET ${clause}`,
  });

  return outer.flatMap(({ at, word }, index) => {
    const previous = outer[index - 1]?.word ?? '';
    if (word === 'null' && previous === 'not') {
      return declared('required', 'NOT NULL');
    }

    // PostgreSQL does not store DEFAULT NULL.
    const isNull = /^null$/i.test(tokens.slice(at + 1).find((token) => token !== '(') ?? '');
    if (word !== 'default' || /^(by|set|compression|storage)$/.test(previous) || isNull) {
      return [];
    }
    const end = outer.slice(index + 1).find((next) => afterDefault.test(next.word))?.at ?? tokens.length;
    return declared('default', sql.slice(span.offsets[from + at], span.offsets[from + end]).trim());
  });
};

/** A key or index whose name PostgreSQL chooses, which is known by its columns. */
const unnamedIndex = /^(?:alter table .* add (unique|primary key)|create (unique )?index on) [^(]*$/i;

const declaredIn = (sql: string): Declared[] =>
  spansOf(sql).flatMap((span) => {
    const { text, subject: table, creates, part } = describeStatement(span.tokens.join(' '));
    const repair = sql.slice(span.start, span.end);
    if (table === undefined) {
      return [];
    }
    const keyAt = span.tokens.findIndex((token, at) =>
      /^primary key$/i.test(`${token} ${span.tokens[at + 1]}`),
    );
    if (part && keyAt > 0) {
      // Another tool may have given the key another name.
      const columns = itemsOf(span.tokens, keyAt + 2).map(({ tokens: [column = ''] }) =>
        storedIdentifier(column),
      );
      if (columns.length > 0 && columns.every((column) => Buffer.byteLength(column) <= maxNameBytes)) {
        return {
          table,
          name: storedIdentifier(part.name),
          fact: `primary ${columns.sort().join(',')}`,
          repair,
        };
      }
    }
    if (part) {
      const name = storedIdentifier(part.name);
      return { table, name, fact: `named ${name}`, repair };
    }

    const listAt = span.tokens.indexOf('(');
    const head = `${span.tokens.slice(0, listAt).join(' ')} `;
    const items = listAt < 0 ? [] : itemsOf(span.tokens, listAt);
    if (creates && /^create (unlogged )?table /i.test(text) && !/ (as|of) /i.test(head)) {
      return items.flatMap((item) => columnParts(sql, span, table, item));
    }

    const index = unnamedIndex.exec(head);
    const isPlain = items.every(({ tokens }) => tokens.slice(1).every((word) => /^(asc|desc)$/i.test(word)));
    if (!index || items.length === 0 || !isPlain) {
      return [];
    }
    const columns = items.map(({ tokens: [column = ''] }) => storedIdentifier(column));
    const fact = `${(index[1] ?? index[2]) ? 'unique' : 'index'} ${columns.join(',')}`;
    return { table, name: storedIdentifier(table.split(' . ').at(-1) ?? ''), fact, repair };
  });

/** The parts of each of these tables that exists, by its name as given. */
const presentParts = async (
  db: Db,
  schema: string,
  tables: readonly string[],
): Promise<Map<string, string[]>> => {
  const { rows } = await db.query<{ given: string; facts: string[] }>(
    `SELECT given, ARRAY(
       SELECT 'required ' || attname FROM pg_attribute WHERE attrelid = relation AND attnotnull
       UNION ALL SELECT 'default ' || attname FROM pg_attribute WHERE attrelid = relation AND atthasdef
       UNION ALL SELECT 'named ' || conname FROM pg_constraint WHERE conrelid = relation
       UNION ALL SELECT 'primary ' || string_agg(attname, ',' ORDER BY attname) FROM pg_constraint
         JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey) WHERE conrelid = relation AND contype = 'p'
       UNION ALL SELECT unnest(ARRAY['named ' || relname, CASE WHEN indisunique THEN 'unique ' ELSE 'index ' END || (
           SELECT string_agg(attname, ',' ORDER BY n) FROM unnest(indkey) WITH ORDINALITY AS k (number, n)
           JOIN pg_attribute ON attrelid = indrelid AND attnum = number WHERE n <= indnkeyatts)])
         FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE indrelid = relation) AS facts
     FROM unnest($1::text[], $2::text[]) AS t (given, path), to_regclass(path) AS relation WHERE relation IS NOT NULL`,
    [tables, tables.map((name) => (name.includes(' . ') ? name : `${quoted(schema)}.${name}`))],
  );
  return new Map(rows.map(({ given, facts }) => [given, facts]));
};

const wordsOf = (sql: string): string[] => sql.toLowerCase().match(/[\p{L}\p{N}_$]+/gu) ?? [];

/** Returns a test for the parts that the files themselves drop or rename, also inside a DO block. It goes by names alone. */
const removedBy = (files: readonly PlanSql[]): ((part: Declared) => boolean) => {
  const text = files
    .flatMap(({ sql }) => statementsOf(sql).map((statement) => statement.text))
    .join(' ; ')
    .toLowerCase()
    .replaceAll('"', '');

  const loosened = [...text.matchAll(/(\S+)\s+drop\s+(not\s+null|default)/g)].map(
    ([, column, what]) => `${what === 'default' ? 'default' : 'required'} ${column}`,
  );
  const removals =
    /\b(?:drop|rename|alter(?=\s+index))\s+(?!(?:not|default|table|view|to)\b)(?:(?:constraint|index|column|if|exists)\s+)*(?:[^\s.;]+\s*\.\s*)?([^\s;,]+)/g;
  const names = [...text.matchAll(removals)].map(([, name = '']) => name);

  // A part goes with any of its columns, and PostgreSQL begins the name of an unnamed index with its table's.
  return ({ fact, name, repair }) =>
    loosened.includes(fact.toLowerCase()) ||
    wordsOf(repair).some((word) => names.includes(word)) ||
    (/^(unique|index) /.test(fact) && names.some((each) => each.startsWith(`${name.toLowerCase()}_`)));
};

/** The statements that restore what the files of ddl/ declare and the target lacks. Call it only once all of them have run. */
export const missingParts = async (
  db: Db,
  { plan, files }: Pick<MigrateRequest, 'plan' | 'files'>,
): Promise<string[]> => {
  const definitions = [...files.before, ...files.after];
  const changed = await changedFiles(db, plan.name, definitions);
  const isRemoved = removedBy(definitions);

  // PostgreSQL cuts a longer name.
  const declared = definitions
    .flatMap(({ path, sql }) => (changed.includes(path) ? [] : declaredIn(sql)))
    .filter((part) => Buffer.byteLength(part.name) <= maxNameBytes && !isRemoved(part));
  const present = await presentParts(db, plan.name, [...new Set(declared.map(({ table }) => table))]);
  return declared
    .filter(({ table, fact }) => present.get(table)?.includes(fact) === false)
    .map(({ repair }) => repair);
};
