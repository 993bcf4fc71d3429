// Splits a plan's PostgreSQL files into statements, and finds the relation that each one is about.

export type Statement = {
  /** Its tokens joined by blanks, so that comments and layout make no difference. */
  readonly text: string;
  /** The relation that it creates or changes. Names are spelled as in the SQL. */
  readonly subject: string | undefined;
  readonly creates: boolean;
  /** The function or procedure that it creates. */
  readonly routine: string | undefined;
  /** The named constraint or index that it adds to its subject, if that is all it does. */
  readonly part: { readonly type: 'constraint' | 'index'; readonly name: string } | undefined;
  /** The tables of its foreign keys, and the sequences of its defaults. */
  readonly references: readonly string[];
};

const identifier = String.raw`(?:"(?:[^"]|"")+"|[\p{L}_][\p{L}\p{N}_$]*)`;

const tokenPattern = new RegExp(
  [
    String.raw`--.*|/\*`,
    String.raw`[eE]'(?:[^'\\]|\\[\s\S]|'')*'|'(?:[^']|'')*'`,
    String.raw`(\$(?:[\p{L}_][\p{L}\p{N}_]*)?\$)[\s\S]*?\1`,
    identifier,
    String.raw`\d+|\S`,
  ].join('|'),
  'gu',
);

/** The offset after the comment that opens at `start`. PostgreSQL's comments can be nested. */
const commentEnd = (sql: string, start: number): number => {
  let depth = 0;

  for (const { 0: mark, index } of sql.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1;
    if (depth === 0) {
      return start + index + mark.length;
    }
  }
  return sql.length;
};

/** The tokens outside comments, with their offsets. */
function* tokensOf(sql: string): Generator<{ token: string; index: number }> {
  const pattern = new RegExp(tokenPattern);

  for (let match = pattern.exec(sql); match; match = pattern.exec(sql)) {
    const { 0: token, index } = match;
    if (token === '/*') {
      pattern.lastIndex = commentEnd(sql, index);
    } else if (!token.startsWith('--')) {
      yield { token, index };
    }
  }
}

/** A statement's tokens, without comments. The numbers are offsets in its file. */
export type Span = {
  readonly tokens: string[];
  readonly offsets: number[];
  readonly start: number;
  end: number;
};

export const spansOf = (sql: string): Span[] => {
  const spans: Span[] = [];
  let current: Span | undefined;
  let depth = 0;

  for (const { token, index } of tokensOf(sql)) {
    if (token === ';' && depth <= 0) {
      [current, depth] = [undefined, 0];
      continue;
    }

    if (!current) {
      current = { tokens: [], offsets: [], start: index, end: index };
      spans.push(current);
    }
    // The body of a routine can have semicolons between BEGIN ATOMIC and END.
    const opens = /^(\(|case)$/i.test(token) || /^begin atomic$/i.test(`${current.tokens.at(-1)} ${token}`);
    depth += Number(opens) - Number(/^(\)|end)$/i.test(token));
    current.tokens.push(token);
    current.offsets.push(index);
    current.end = index + token.length;
  }
  return spans;
};

/** The index of the parenthesis that closes the one at `from`, or `from` itself if it has another token. */
export const closingAt = (tokens: readonly string[], from: number): number => {
  let depth = 0;

  for (let at = from; at < tokens.length; at += 1) {
    depth += Number(tokens[at] === '(') - Number(tokens[at] === ')');
    if (depth <= 0) {
      return at;
    }
  }
  return tokens.length;
};

/** An item of a list. `from` is the index of its first token in the statement. */
export type Item = { readonly tokens: readonly string[]; readonly from: number };

/** The items of the list in parentheses that opens at `from`. Empty if none does. */
export const itemsOf = (tokens: readonly string[], from: number): Item[] => {
  const items: Item[] = [];
  const end = closingAt(tokens, from);
  let start = from + 1;

  for (let at = start; at <= end; at = closingAt(tokens, at) + 1) {
    if (tokens[at] === ',' || at === end) {
      items.push({ tokens: tokens.slice(start, at), from: start });
      start = at + 1;
    }
  }
  return items;
};

const path = String.raw`${identifier}(?: \. ${identifier})?`;
const subject = `(?:if (?:not )?exists )?(?:only )?(?<subject>${path})`;

const forms = [
  `create (?:unique )?index (?:if not exists )?(?:(?<index>${identifier}) )?on ${subject}`,
  `alter table ${subject} add constraint (?<constraint>${identifier}) (?!.* , (?:add|alter|drop) )`,
  `(?:(?<create>create)|alter) (?:(?:or replace|unlogged|materialized|recursive) )*(?:table|view|sequence) ${subject}`,
  `create (?:or replace )?(?:constraint )?(?:trigger|policy) .*? on ${subject}`,
  `create (?:or replace )?rule .*? to ${subject}`,
  `create (?:or replace )?(?:function|procedure) (?<routine>${path})`,
  `create statistics .* from ${subject}$`,
  `(?:insert into|merge into|update|delete from|refresh materialized view) ${subject}`,
].map((form) => new RegExp(`^${form}`, 'isu'));

const referencePattern = new RegExp(
  `(?:references|partition of) (${path})|nextval \\( '((?:[^']|'')+)'|${identifier}|'[^']*'`,
  'giu',
);

export const describeStatement = (text: string): Statement => {
  const { subject, create, routine, index, constraint } =
    forms.map((form) => form.exec(text)?.groups).find(Boolean) ?? {};
  const name = index ?? constraint;

  return {
    text,
    subject,
    creates: create !== undefined,
    routine,
    part: name === undefined ? undefined : { type: index === undefined ? 'constraint' : 'index', name },
    references:
      subject === undefined
        ? []
        : [...text.matchAll(referencePattern)].flatMap(
            ([, table, sequence]) => table ?? sequence?.replaceAll("''", "'") ?? [],
          ),
  };
};

export const statementsOf = (sql: string): Statement[] =>
  spansOf(sql).map(({ tokens }) => describeStatement(tokens.join(' ')));

/** The offset of the statement that has `index` others before it. */
export const statementStart = (sql: string, index: number): number | undefined => spansOf(sql)[index]?.start;

export const lineAt = (sql: string, offset: number): number => sql.slice(0, offset).split('\n').length;

/** The name that PostgreSQL stores for an identifier. */
export const storedIdentifier = (name: string): string =>
  name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name.toLowerCase();

/** Statements that can run twice, and must, since they may apply to an object that is created again. */
const repeatable = /^(set|reset|grant|revoke|comment)\b/i;

export const isRepeatable = ({ text }: Statement): boolean => repeatable.test(text);

/** Returns a file without the statements that are still in effect. Lines keep their numbers, for error messages. */
export const remainingSql = (sql: string, kept: ReadonlySet<string>): string => {
  if (kept.size === 0) return sql;

  let [remaining, copied] = ['', 0];
  for (const { tokens, start, end } of spansOf(sql)) {
    const own = sql.slice(start, end);
    remaining += sql.slice(copied, start) + (kept.has(tokens.join(' ')) ? own.replace(/./g, '') : own);
    copied = end;
  }
  return remaining;
};
