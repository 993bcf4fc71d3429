// Finds the tables that SQL text writes, also in its blocks and routines. A name that is computed at run time is not found.

import { identifier, path, spansOf, storedIdentifier } from './statements.ts';

export type Write = {
  /** `empty` is a TRUNCATE, a DROP, or a DELETE without WHERE. `change` is any other write of rows but an INSERT. */
  readonly kind: 'insert' | 'change' | 'empty' | 'alter';
  /** Undefined if the statement leaves it to the search path. */
  readonly schema: string | undefined;
  /** Undefined for all tables of the schema. */
  readonly table: string | undefined;
  /** The statement from its verb on, as tokens joined by blanks. */
  readonly text: string;
};

type Name = Pick<Write, 'schema' | 'table'>;

/** The tokens of the statements, with the code in strings spelled out, and other strings left empty. */
const codeOf = (sql: string): string[] =>
  spansOf(sql).flatMap(({ tokens }) => {
    const code = tokens.flatMap((token, at) => {
      const [, quote, body = ''] = /^[eE]?('|\$[^$]*\$)(.*)\1$/s.exec(token) ?? [];
      if (quote === undefined) {
        return token;
      }

      const isCode = quote !== "'" || /^(as|do|execute)$/i.test(tokens[at - 1] ?? '');
      return isCode ? codeOf(quote === "'" ? body.replaceAll("''", "'") : body) : "''";
    });
    return [...code, ';'];
  });

const writePattern = new RegExp(
  '(?<= )(?<verb>(?:insert|merge) into|update|delete from|truncate(?: table)?|drop (?:table|schema)|alter table|cluster) ' +
    `(?:if exists )?(?<names>(?:only )?${path}(?: , (?:only )?${path})*)` +
    `(?<condition>(?: as)?(?: ${identifier})? (?:where|using) )?`,
  'giu',
);

const partsPattern = new RegExp(`(?:only )?(${identifier})(?: ?\\. ?(${identifier}))?`, 'giu');

const namesIn = (list: string): Name[] =>
  [...list.matchAll(partsPattern)].map(([, first = '', second]) => ({
    schema: second && storedIdentifier(first),
    table: storedIdentifier(second ?? first),
  }));

const kindOf = (verb: string, hasCondition: boolean): Write['kind'] => {
  if (/^(truncate|drop)/i.test(verb) || (/^delete/i.test(verb) && !hasCondition)) {
    return 'empty';
  }
  if (/^(alter|cluster)/i.test(verb)) {
    return 'alter';
  }
  return /^insert/i.test(verb) ? 'insert' : 'change';
};

export const writesIn = (files: readonly { readonly sql: string }[]): Write[] => {
  const code = ` ${files.flatMap(({ sql }) => codeOf(sql)).join(' ')}`;

  return [...code.matchAll(writePattern)].flatMap(({ index, groups = {} }) => {
    const { verb = '', names = '', condition } = groups;
    const write = {
      kind: kindOf(verb, condition !== undefined),
      text: code.slice(index, code.indexOf(' ;', index)),
    };

    return namesIn(names).map((name) =>
      /schema$/i.test(verb) ? { ...write, schema: name.table, table: undefined } : { ...write, ...name },
    );
  });
};

const covers = (name: Name, identity: string): boolean =>
  namesIn(identity).some(
    ({ schema, table }) => (name.schema ?? schema) === schema && (name.table ?? table) === table,
  );

/** Whether a name, as SQL spells it, may mean the table with this qualified name. */
export const mayName = (name: string, identity: string): boolean =>
  namesIn(name).some((each) => covers(each, identity));

/** The writes that may be aimed at the table with this qualified name. */
export const writesOf = (writes: readonly Write[], identity: string): Write[] =>
  writes.filter((write) => covers(write, identity));

/** Whether one of these kinds of write may be aimed at the table with this qualified name. */
export const hasWrite = (writes: readonly Write[], identity: string, ...kinds: Write['kind'][]): boolean =>
  writesOf(writes, identity).some(({ kind }) => kinds.includes(kind));
