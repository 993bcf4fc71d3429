import { unquoted } from '../../src/migrate/tsql/tokens.ts';
import { isWord, type Node, sourceText, splitAtCommas, treeOf } from './dialect.ts';

// Parses the subset of CREATE TABLE and ALTER TABLE … ADD that hand-written and exported scripts use.

const features = ['masked', 'encrypted', 'generated', 'persisted'] as const;

export type DeclaredColumn = {
  readonly name: string;
  /** The T-SQL type, such as `decimal(28,13)`. A computed column gets the type of its CAST, or else `int`. */
  readonly type: string;
  readonly nullable: boolean;
  readonly identity: { readonly seed: string; readonly increment: string } | undefined;
  /** The column's DEFAULT expression. This and `computed` are T-SQL text. */
  readonly default: string | undefined;
  readonly computed: string | undefined;
  readonly collation: string | undefined;
  readonly features: readonly (typeof features)[number][];
};

export type DeclaredConstraint = {
  readonly name: string | undefined;
  readonly kind: 'primary key' | 'unique' | 'foreign key' | 'check';
  readonly columns: readonly string[];
  readonly references?: { readonly table: readonly string[]; readonly columns: readonly string[] };
  readonly onDelete?: string;
  readonly check?: string;
  /** Whether the constraint was added WITH NOCHECK. */
  readonly isUnchecked?: boolean;
};

export type DeclaredTable = {
  /** The table's schema and name, or its name alone. */
  readonly path: readonly string[];
  readonly columns: readonly DeclaredColumn[];
  readonly constraints: readonly DeclaredConstraint[];
  /** The history table of a system-versioned table. */
  readonly history?: readonly string[] | undefined;
};

/** Removes whitespace nodes. */
const dense = (nodes: readonly Node[]): Node[] => nodes.filter(({ kind }) => kind !== 'space');

/** Parses a dotted name such as `[dbo].[Parcela]` at index `at`. Returns its parts and the index after it. */
export const pathAt = (nodes: readonly Node[], at: number): { path: string[]; end: number } => {
  const path = [unquoted(sourceText(nodes[at] ?? missing))];
  let end = at + 1;
  for (; sourceText(nodes[end] ?? missing) === '.'; end += 2)
    path.push(unquoted(sourceText(nodes[end + 1] ?? missing)));
  return { path, end };
};

const missing: Node = { kind: 'space', text: '' };

const namesIn = (node: Node | undefined): string[] =>
  node?.kind === 'group'
    ? splitAtCommas(node.nodes).map((part) => unquoted(sourceText(dense(part)[0] ?? missing)))
    : [];

const inner = (node: Node | undefined): string =>
  node?.kind === 'group' ? node.nodes.map(sourceText).join('') : '';

const referencesAt = (nodes: readonly Node[], at: number): Partial<DeclaredConstraint> => {
  const { path, end } = pathAt(nodes, at);
  const action = nodes.findIndex((node, index) => isWord(node, 'delete') && isWord(nodes[index - 1], 'on'));
  const words = [nodes[action + 1], nodes[action + 2]].map((node) =>
    sourceText(node ?? missing).toUpperCase(),
  );
  return {
    references: { table: path, columns: namesIn(nodes[end]) },
    ...(action < 0 ? {} : { onDelete: words[0] === 'CASCADE' ? 'CASCADE' : words.join(' ') }),
  };
};

/**
 * Parses one comma-separated element of a table definition as a constraint. Returns undefined if it declares
 * a column.
 */
const constraintOf = (part: readonly Node[]): DeclaredConstraint | undefined => {
  const named = isWord(part[0], 'constraint');
  const name = named ? unquoted(sourceText(part[1] ?? missing)) : undefined;
  const nodes = named ? part.slice(2) : part;
  const group = nodes.find(({ kind }) => kind === 'group');
  if (isWord(nodes[0], 'primary')) return { name, kind: 'primary key', columns: namesIn(group) };
  if (isWord(nodes[0], 'unique')) return { name, kind: 'unique', columns: namesIn(group) };
  if (isWord(nodes[0], 'check')) return { name, kind: 'check', columns: [], check: inner(group) };
  if (!isWord(nodes[0], 'foreign')) return undefined;
  const at = nodes.findIndex((node) => isWord(node, 'references'));
  return { name, kind: 'foreign key', columns: namesIn(group), ...referencesAt(nodes, at + 1) };
};

/** Returns the constraints declared inline in a column definition. */
const ownConstraints = (column: string, nodes: readonly Node[]): DeclaredConstraint[] =>
  nodes.flatMap((node, at): DeclaredConstraint[] => {
    const named = isWord(nodes[at - 2], 'constraint')
      ? unquoted(sourceText(nodes[at - 1] ?? missing))
      : undefined;
    if (isWord(node, 'primary')) return [{ name: named, kind: 'primary key', columns: [column] }];
    if (isWord(node, 'unique')) return [{ name: named, kind: 'unique', columns: [column] }];
    if (isWord(node, 'check'))
      return [{ name: named, kind: 'check', columns: [], check: inner(nodes[at + 1]) }];
    if (isWord(node, 'references'))
      return [{ name: named, kind: 'foreign key', columns: [column], ...referencesAt(nodes, at + 1) }];
    return [];
  });

/** Returns a column's DEFAULT expression, which ends where the next column option begins. */
const valueAt = (nodes: readonly Node[], start: number): string => {
  const options = [
    'not',
    'null',
    'constraint',
    'primary',
    'unique',
    'check',
    'references',
    'collate',
    'for',
    'rowguidcol',
  ];
  const end = nodes.findIndex(
    (node, at) => at > start && isWord(node, ...options) && !isWord(nodes[at - 1], 'value'),
  );
  return nodes
    .slice(start, end < 0 ? undefined : end)
    .map(sourceText)
    .join(' ');
};

const columnOf = (part: readonly Node[]): { column: DeclaredColumn; constraints: DeclaredConstraint[] } => {
  const name = unquoted(sourceText(part[0] ?? missing));
  const after = (word: string): Node | undefined => {
    const at = part.findIndex((node) => isWord(node, word));
    return at < 0 ? undefined : part[at + 1];
  };
  const has = features.filter((word) => part.slice(1).some((node) => isWord(node, word)));
  if (isWord(part[1], 'as')) {
    const end = part.findIndex((node) => isWord(node, 'persisted'));
    const computed = part
      .slice(2, end < 0 ? undefined : end)
      .map(sourceText)
      .join(' ');
    const [, type = 'int'] = /\bAS\s+(\w+\s*(?:\([\d\s,]+\))?)\s*\)\s*$/i.exec(computed) ?? [];
    const none = { identity: undefined, default: undefined, collation: undefined };
    return { column: { name, type, computed, nullable: true, features: has, ...none }, constraints: [] };
  }
  const type = pathAt(part, 1);
  const base = type.path.at(-1)?.toLowerCase() ?? '';
  const sizes = part[type.end];
  const size = sizes?.kind === 'group' && base !== 'xml' ? sourceText(sizes) : '';
  const identity = after('identity');
  const [seed = '1', increment = '1'] = identity?.kind === 'group' ? inner(identity).split(/\s*,\s*/) : [];
  const at = part.findIndex((node) => isWord(node, 'default'));
  const constraints = ownConstraints(name, part);
  const isKey = constraints.some(({ kind }) => kind === 'primary key');
  return {
    column: {
      name,
      type: `${base}${size}`.toLowerCase().replaceAll(' ', ''),
      nullable:
        !isKey &&
        !isWord(part[1], 'rowversion') &&
        !part.some((node) => isWord(node, 'identity')) &&
        !part.some((node, index) => isWord(node, 'not') && isWord(part[index + 1], 'null')),
      identity: part.some((node) => isWord(node, 'identity')) ? { seed, increment } : undefined,
      default: at < 0 ? undefined : valueAt(part, at + 1),
      computed: undefined,
      features: has,
      collation: after('collate') && sourceText(after('collate') ?? missing),
    },
    constraints,
  };
};

/** Parses a `CREATE TABLE` statement. */
export const parseCreateTable = (statement: string): DeclaredTable => {
  const nodes = dense(treeOf(statement));
  const { path, end } = pathAt(nodes, 2);
  const body = nodes[end];
  const parts = body?.kind === 'group' ? splitAtCommas(body.nodes).map(dense) : [];
  const columns: DeclaredColumn[] = [];
  const constraints: DeclaredConstraint[] = [];
  for (const part of parts.filter(
    (each) => each.length > 0 && !(isWord(each[0], 'period') && isWord(each[1], 'for')),
  )) {
    const constraint = constraintOf(part);
    if (constraint) {
      constraints.push(constraint);
      continue;
    }
    const own = columnOf(part);
    columns.push(own.column);
    constraints.push(...own.constraints);
  }
  const keys = new Set(
    constraints.filter(({ kind }) => kind === 'primary key').flatMap((each) => each.columns),
  );
  const [, history] = /history_table\s*=\s*([^\s,)]+)/i.exec(statement) ?? [];
  return {
    path,
    history: history === undefined ? undefined : pathAt(treeOf(history), 0).path,
    columns: columns.map((column) => (keys.has(column.name) ? { ...column, nullable: false } : column)),
    constraints,
  };
};

/** Parses an `ALTER TABLE … ADD` statement with constraints and defaults. */
export const parseAdditions = (
  statement: string,
): { path: string[]; constraints: DeclaredConstraint[]; defaults: { column: string; value: string }[] } => {
  const nodes = dense(treeOf(statement));
  const add = nodes.findIndex((node) => isWord(node, 'add'));
  const parts = splitAtCommas(nodes.slice(add + 1));
  const isUnchecked = isWord(nodes[add - 1], 'nocheck');
  return {
    path: pathAt(nodes, 2).path,
    constraints: parts
      .flatMap((part) => constraintOf(part) ?? [])
      .map((constraint) => ({ ...constraint, isUnchecked })),
    defaults: parts
      .filter((part) => !constraintOf(part))
      .map((part) => ({
        column: unquoted(sourceText(part.at(-1) ?? missing)),
        value: valueAt(part, part.findIndex((node) => isWord(node, 'default')) + 1),
      })),
  };
};
