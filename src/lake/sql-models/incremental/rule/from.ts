/** Passes a need through a FROM clause and its joins. */
import type { Expression, Join, Source } from '../../translation/syntax.ts';
import {
  type Equality,
  type From,
  findColumn,
  type Keyed,
  type Need,
  type Relation,
  renamed,
  type Scope,
  Unprovable,
  type Visible,
} from './relation.ts';
import {
  castTerm,
  coalesceTerm,
  conjunctsOf,
  isFunctionOf,
  isSameTerm,
  isSlot,
  type Names,
  rewrite,
  slotsOf,
  type Term,
  toTerm,
} from './terms.ts';

/** The equalities between columns that a condition requires. */
export const equalitiesIn = (condition: Expression | null, names: Names): Equality[] =>
  conjunctsOf(condition).flatMap((node): Equality[] => {
    const isEquality = node.type === 'COMPARE_EQUAL' || node.type === 'COMPARE_NOT_DISTINCT_FROM';
    if (node.class !== 'COMPARISON' || !isEquality) return [];

    const [left, right] = [toTerm(node.left, names), toTerm(node.right, names)];
    return left && right && slotsOf(left).length > 0 && slotsOf(right).length > 0 ? [[left, right]] : [];
  });

/** Within each of these families, equal values can be converted to one another. Text is not among them: '01' = 1. */
const families = [/^U?(TINYINT|SMALLINT|INTEGER|BIGINT|HUGEINT)$/, /^(DATE|TIMESTAMP)$/];

/** Equal values of these types may still differ, as -0.0 and 0.0 do, or one month and 30 days. */
const inexactTypes = /DOUBLE|FLOAT|INTERVAL/;

/** Returns `other` in the type of `term`, or undefined if their equality does not make them the same value. */
const inTypeOf = async ({ typeOf }: Scope, term: Term, other: Term): Promise<Term | undefined> => {
  const [wanted, given] = [await typeOf(term), await typeOf(other)];
  if (wanted === undefined || given === undefined || inexactTypes.test(wanted)) return undefined;
  if (wanted === given) return other;

  const isConvertible = families.some((family) => family.test(wanted) && family.test(given));
  return isConvertible ? castTerm(other, wanted, 'TRY_CAST') : undefined;
};

const isWithin = (side: From, term: Term): boolean => {
  const own = side.columns.flatMap((column) => slotsOf(column.term));
  return slotsOf(term).every((slot) => own.includes(slot));
};

/** Expresses a term by the columns of one side of a join. */
const termOn = (
  scope: Scope,
  side: From,
  term: Term,
  known: readonly Equality[],
): Promise<Term | undefined> =>
  rewrite(term, async (part) => {
    if (isWithin(side, part)) return part;

    // The loop also visits the entries that it adds, so it follows chains of equalities.
    const reached = [{ term: part, value: part }];
    for (const { term: from } of reached) {
      for (const [a, b] of [...known, ...known.map(([a, b]): Equality => [b, a])]) {
        if (!isSameTerm(a, from) || reached.some((each) => isSameTerm(each.term, b))) continue;

        const value = (await inTypeOf(scope, a, b)) && (await inTypeOf(scope, part, b));
        if (value) reached.push({ term: b, value });
      }
    }
    return reached.find(({ value }) => isWithin(side, value))?.value;
  });

const unjoined = ({ partition }: Scope): Need => ({
  reason: `joins it without ${partition}`,
  isUnjoined: true,
});

const fromOptionalSide = ({ partition }: Scope): Need => ({
  reason: `takes ${partition} from the optional side of an outer join`,
});

type Sides = { readonly left: From; readonly right: From; readonly on: readonly Equality[] };

type JoinRule = (scope: Scope, sides: Sides, need: Keyed, known: readonly Equality[]) => Promise<void>;

const innerJoin: JoinRule = async (scope, { left, right, on }, need, known) => {
  const all = [...known, ...on, ...left.equalities, ...right.equalities];

  for (const side of [left, right]) {
    const key = await termOn(scope, side, need.key, all);
    const filters = need.filters.filter((filter) => isWithin(side, filter));
    await side.need(key ? { key, filters } : unjoined(scope), all);
  }
};

/** The key must come from the left: whether a row is left without a match depends on rows of every partition. */
const leftJoin: JoinRule = async (scope, { left, right, on }, need) => {
  if (!isWithin(left, need.key)) {
    for (const side of [left, right]) await side.need(fromOptionalSide(scope), []);
    return;
  }

  await left.need({ key: need.key, filters: need.filters.filter((filter) => isWithin(left, filter)) }, []);

  const key = await termOn(scope, right, need.key, [...on, ...left.equalities, ...right.equalities]);
  await right.need(key ? { key, filters: [] } : unjoined(scope), []);
};

/** The key must come from `coalesce(left.dia, right.dia)`, which is what `USING (dia)` gives. */
const fullJoin: JoinRule = async (scope, { left, right, on }, need) => {
  const pairs: Equality[] = [];
  for (const [a, b] of on) {
    const isAcross = isSlot(a) && isSlot(b) && isWithin(left, a) !== isWithin(left, b);
    if (isAcross && (await inTypeOf(scope, a, b))) pairs.push([a, b], [b, a]);
  }
  const isMerged = isFunctionOf(
    need.key,
    pairs.map(([a, b]) => coalesceTerm(a, b)),
  );

  for (const side of [left, right]) {
    const own = async (part: Term): Promise<Term | undefined> => {
      const pair = pairs.find(([a, b]) => isSameTerm(part, coalesceTerm(a, b)));
      const term = pair?.find((each) => isWithin(side, each));
      return term && inTypeOf(scope, part, term);
    };
    const key = isMerged ? await rewrite(need.key, own) : undefined;
    await side.need(key ? { key, filters: [] } : fromOptionalSide(scope), []);
  }
};

const rightJoin: JoinRule = (scope, { left, right, on }, need) =>
  leftJoin(scope, { left: right, right: left, on }, need, []);

const joinRule = ({ join_type: type, ref_type: kind }: Join): JoinRule => {
  // An ASOF join chooses among the right rows that its equalities leave, so only its left side is independent.
  if (kind === 'ASOF' && (type === 'INNER' || type === 'LEFT')) return leftJoin;

  const rules: Readonly<Record<string, JoinRule>> = {
    INNER: innerJoin,
    LEFT: leftJoin,
    SEMI: leftJoin,
    ANTI: leftJoin,
    RIGHT: rightJoin,
    FULL: fullJoin,
  };
  const rule = ['REGULAR', 'CROSS', 'NATURAL'].includes(kind) ? rules[type] : undefined;
  if (!rule) throw new Unprovable(`has a ${kind} join`);
  return rule;
};

const sharedNames = (node: Join, left: From, right: From): string[] => {
  if (node.ref_type !== 'NATURAL') return node.using_columns.map((name) => name.toLowerCase());

  const hasUnknownNames = [left, right].some(
    ({ isOpen, columns }) => isOpen || columns.some(({ name }) => name === ''),
  );
  if (hasUnknownNames) throw new Unprovable('has a NATURAL join');
  return [...new Set(left.columns.map(({ name }) => name))].filter((name) => findColumn(right, [name]));
};

/** Returns the columns of a join, in which each key of USING appears once, and the equalities of those keys. */
const joinedColumns = (node: Join, left: From, right: From): { columns: Visible[]; using: Equality[] } => {
  const merged = new Map<string, Term>();
  const using: Equality[] = [];
  for (const name of sharedNames(node, left, right)) {
    const [a, b] = [findColumn(left, [name]), findColumn(right, [name])];
    if (!a || !b) throw new Unprovable(`joins by ${name}, whose origin is unknown`);

    using.push([a, b]);
    merged.set(name, { RIGHT: b, FULL: coalesceTerm(a, b) }[node.join_type] ?? a);
  }

  const hidden = (column: Visible): Visible =>
    merged.has(column.name) ? { ...column, isHidden: true } : column;
  const first = left.columns.flatMap((column) => {
    const term = column.isHidden ? undefined : merged.get(column.name);
    return term ? [{ name: column.name, term, qualifiers: [] }, hidden(column)] : [column];
  });
  return { columns: [...first, ...right.columns.map(hidden)], using };
};

const analyseJoin = async (scope: Scope, node: Join): Promise<From> => {
  const rule = joinRule(node);
  const [left, right] = [await analyseFrom(scope, node.left), await analyseFrom(scope, node.right)];
  const { columns, using } = joinedColumns(node, left, right);

  const names: Names = { isScalar: scope.isScalar, column: (path) => findColumn({ columns }, path) };
  // ASOF compares the last key of USING by `>=`.
  const equal = node.ref_type === 'ASOF' ? using.slice(0, -1) : using;
  const on = [...equal, ...equalitiesIn(node.condition, names)];

  const preserved = { RIGHT: right.equalities, FULL: [] }[node.join_type] ?? left.equalities;
  const hasRightColumns = node.join_type !== 'SEMI' && node.join_type !== 'ANTI';
  return {
    columns: hasRightColumns ? columns : left.columns,
    isOpen: left.isOpen || right.isOpen,
    equalities: rule === innerJoin ? [...on, ...left.equalities, ...right.equalities] : preserved,
    need: async (need, known) => {
      if ('key' in need) return rule(scope, { left, right, on }, need, known);
      for (const side of [left, right]) await side.need(need, []);
    },
  };
};

const withoutTables: Relation = { columns: [], isOpen: true, need: async () => {} };

const relationOf = async (scope: Scope, node: Exclude<Source, Join>): Promise<Relation> => {
  switch (node.type) {
    case 'BASE_TABLE': {
      if (node.at_clause) throw new Unprovable('reads a table with AT');

      const cte = node.schema_name === '' ? scope.ctes.get(node.table_name.toLowerCase()) : undefined;
      return cte ? cte() : scope.table(node.schema_name, node.table_name);
    }
    case 'SUBQUERY':
      return scope.query(scope, node.subquery.node);
    case 'EMPTY':
      return { ...withoutTables, isOpen: false };
    case 'EXPRESSION_LIST':
    case 'TABLE_FUNCTION':
      return withoutTables;
    default:
      throw new Unprovable(`has ${node.type}`);
  }
};

const qualifiersOf = (node: Source): string[] => {
  if (node.alias !== '' || node.type !== 'BASE_TABLE') return [node.alias];
  return [node.table_name, `${node.schema_name}.${node.table_name}`];
};

export const analyseFrom = async (scope: Scope, node: Source): Promise<From> => {
  if (node.type === 'JOIN') return analyseJoin(scope, node);

  const { columns, isOpen, need } = renamed(await relationOf(scope, node), node.column_name_alias);
  const qualifiers = qualifiersOf(node).map((qualifier) => qualifier.toLowerCase());
  return {
    columns: columns.map(({ name, slot }) => ({ name, term: slot, qualifiers })),
    isOpen,
    equalities: [],
    need,
  };
};
