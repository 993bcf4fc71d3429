import { allRows, type DuckSession, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { QueryResult } from '../queries.ts';
import type { VariableKind } from '../scorecard/scorecard.ts';
import {
  attributeOf,
  hasIdentifierName,
  hasProtectedValues,
  isIdentifier,
  type NumberProfile,
  numberProfileSql,
} from './attributes.ts';
import { columnFor, isDate, isInteger, isNamedLikeWeight, isNumber } from './columns.ts';
import { type ComputedKey, computeKey } from './computed-key.ts';
import {
  contractColumns,
  contractsFromDefaultDates,
  type ProposedContracts,
  suggestContracts,
} from './contracts.ts';
import {
  type GrantedOptions,
  type Granting,
  readGranting,
  requireKnownMarks,
  requireNoRefusedDefaults,
} from './granted.ts';
import { readTarget, type Target, type TargetOptions } from './target.ts';
import { findUsualGaps } from './usual-gaps.ts';

export type ProposalOptions = TargetOptions &
  GrantedOptions & {
    readonly id?: string | undefined;
    readonly date?: string | undefined;
    readonly weight?: string | undefined;
    /** The outcome window. */
    readonly months: number;
  };

export type ProposedVariable = {
  readonly name: string;
  readonly kind: VariableKind;
  readonly isProtected: boolean;
};

export type Proposal = {
  /** The select-list items of the proposed definition's `applications` query, other than the variables. */
  readonly selected: readonly string[];
  /** The column that identifies a row. Without one, `selected` computes a key from the row's values. */
  readonly id: string | undefined;
  readonly computedKey: ComputedKey | undefined;
  /** The name under which `selected` has the sampling weight. */
  readonly weight: string | undefined;
  /** Set if the target is a date, or the table has Lastro's own contract columns. `selected` begins with the key. */
  readonly contracts: ProposedContracts | undefined;
  readonly variables: readonly ProposedVariable[];
  /** The variables that are often empty, each with the share of the newest applications that lack it. */
  readonly gaps: ReadonlyMap<string, number>;
  readonly skipped: Readonly<Record<string, string>>;
  /** Variables that can stand in for a protected attribute. */
  readonly proxies: readonly string[];
  readonly rows: number;
  readonly defaultRate: number;
  readonly outcome: Target;
  /** Numeric variables with a few consecutive integers, which may be codes of categories. */
  readonly codes: readonly string[];
  /**
   * The variable values of one row of the source table, from which the example credit application is written.
   */
  readonly sample: Readonly<Record<string, unknown>>;
};

const snakeCase = /^[a-z][a-z0-9_]{0,60}$/;
const idName = /^(id|proposta_id)$/;
/** Columns of `applications` that the promotion gate needs. */
const decisionColumns = ['aprovada', 'propensao'];
const reserved = ['proposta_id', 'data_proposta', 'inadimplente', ...contractColumns];

type Profile = NumberProfile & { readonly name: string; readonly type: string };

const countName = /\d|(^|_)(n|num|number|count|cnt|qt[a-z]*|quantidade|numero|total)(_|$)/;

const mayBeCode = ({ name, distinct, span }: Profile): boolean =>
  distinct > 2 && distinct <= 8 && span === distinct && !countName.test(name);

const skipReason = (profile: Profile, rows: number): string | undefined => {
  const { name, type, distinct } = profile;
  if (!snakeCase.test(name)) return 'its name is not lower-case snake case';
  if (reserved.includes(name)) return 'its name is reserved';
  if (!isNumber(type) && type !== 'VARCHAR' && type !== 'BOOLEAN') return `it is a ${type}`;
  if (distinct < 2) return 'it has one value only';
  if (type === 'VARCHAR' && distinct > rows / 2) return 'it is free text or an identifier';
  if (isIdentifier(name, profile)) return 'it is an identifier';
  return attributeOf(name)?.kind === 'identifying'
    ? 'its name suggests personal or sensitive data'
    : undefined;
};

/** A customer may apply again, so a customer's id is no key of applications even while it is unique. */
const customerName =
  /cliente|client|customer|cust_|pessoa|person|member|borrower|user|cooperado|associado|matricula/;

/** The column that identifies each application: one named like a key or else the declared key, with no null or repeated value. */
const recogniseId = (
  profiles: readonly Profile[],
  rows: number,
  declaredKey: readonly string[],
): string | undefined => {
  const unique = profiles.filter(({ distinct }) => distinct === rows);
  const isKey = ({ name, type }: Profile): boolean =>
    hasIdentifierName(name) &&
    (isInteger(type) || type === 'VARCHAR') &&
    !customerName.test(name) &&
    attributeOf(name) === undefined;

  const declared = unique.find(({ name }) => declaredKey.length === 1 && name === declaredKey[0]);
  return (unique.find(({ name }) => idName.test(name)) ?? unique.find(isKey) ?? declared)?.name;
};

/** The weight keeps its column's name, unless that name is invalid or has another meaning in `applications`. */
const weightName = (column: string): string =>
  snakeCase.test(column) && ![...reserved, ...decisionColumns, 'valor'].includes(column)
    ? column
    : 'peso_amostral';

const profileSql = (name: string, type = ''): string =>
  isNumber(type)
    ? numberProfileSql(`${quoteName(name)}::DOUBLE`)
    : `{'count': 0::DOUBLE, 'distinct': count(DISTINCT ${quoteName(name)})::DOUBLE, 'span': NULL::DOUBLE}`;

/** Max number of distinct values of a column that codes a protected attribute. */
const maxCategories = 12;

const isProtectedColumn = async (
  { connection }: DuckSession,
  relation: string,
  { name, type, distinct }: Profile,
): Promise<boolean> => {
  if (attributeOf(name)?.kind === 'protected') return true;
  if (type !== 'VARCHAR' || distinct > maxCategories) return false;

  const column = quoteName(name);
  const rows = await allRows(
    connection,
    `SELECT DISTINCT ${column} AS value FROM ${relation} WHERE ${column} <> ''`,
  );
  return hasProtectedValues(rows.map(({ value }) => String(value)));
};

type Labels = Pick<Proposal, 'outcome' | 'contracts'> & {
  readonly target: string;
  readonly date: string | undefined;
  readonly granting: Granting;
};

/** Finds the target and the application's date, and reads the outcome from the target's values or dates. */
const readLabels = async (
  session: DuckSession,
  { relation, columns }: QueryResult,
  options: ProposalOptions,
): Promise<Labels> => {
  const target = columnFor(columns, 'target', options.target);
  const hasDefaultDates = isDate(columns.get(target)) && options.bad === undefined;
  const ownDate = hasDefaultDates && columns.has('data_proposta') ? 'data_proposta' : undefined;
  const date = options.date ? columnFor(columns, 'date', options.date) : ownDate;
  if (date !== undefined && !isDate(columns.get(date))) {
    throw new ExpectedError(`--date: expected ${date} to be a date, found ${columns.get(date)}`);
  }

  const granting = await readGranting(session, { relation, columns }, options, target);
  if (hasDefaultDates) {
    await requireNoRefusedDefaults(session, relation, granting, `${quoteName(target)} IS NOT NULL`);
    const { months } = options;
    const { contracts, isBad } = contractsFromDefaultDates(
      { relation, columns },
      { target, date, months },
      granting,
    );
    return { target, date, granting, contracts, outcome: { sql: isBad, bad: [], good: [] } };
  }

  const stated = await readTarget(session, relation, { ...options, target }, granting.isRefused);
  await requireNoRefusedDefaults(session, relation, granting, stated.sql);
  const isLoan = granting.conditions.join(' AND ');
  const outcome = isLoan ? { ...stated, sql: `CASE WHEN ${isLoan} THEN ${stated.sql} END` } : stated;
  return { target, date, granting, outcome, contracts: suggestContracts(columns, date) };
};

/** The select-list items that tell the gate who was approved. */
const decisionItems = (
  columns: QueryResult['columns'],
  { target, granting, contracts }: Labels,
): string[] => {
  const own = decisionColumns.filter((name) => columns.has(name) && name !== target);
  const { isRefused, conditions } = granting;
  // With `contracts`, an application counts as approved if it has one.
  const usesContracts = contracts !== undefined && contracts.benefit === undefined;
  const isApproved = isRefused ? `NOT ${isRefused}` : usesContracts ? '' : conditions.join(' AND ');

  return isApproved && !own.includes('aprovada') ? [`${isApproved} AS aprovada`, ...own] : own;
};

/** Proposes a model for a labelled table from its columns' names, types and distinct values. */
export const proposeModel = async (
  session: DuckSession,
  { relation, columns }: QueryResult,
  options: ProposalOptions,
  tableKey: readonly string[],
): Promise<Proposal> => {
  const labels = await readLabels(session, { relation, columns }, options);
  const { target, date, outcome, contracts, granting } = labels;
  const usesContracts = contracts !== undefined && contracts.benefit === undefined;

  const weight = options.weight && columnFor(columns, 'weight', options.weight);
  if (weight !== undefined && !isNumber(columns.get(weight) ?? ''))
    throw new ExpectedError(`--weight: expected ${weight} to be a number, found ${columns.get(weight)}`);

  const isBad = outcome.sql;
  const names = [...columns.keys()].filter((name) => !name.startsWith('_'));
  const [counts = {}] = await allRows(
    session.connection,
    `SELECT count(*) AS linhas, weighted_avg((${isBad})::INT, ${weight ? `coalesce(${quoteName(weight)}, 1)` : 1}) AS taxa, [${names.map((name) => profileSql(name, columns.get(name))).join(', ')}] AS valores FROM ${relation}`,
  );
  const [rows, defaultRate] = [Number(counts['linhas']), Number(counts['taxa'])];
  if (usesContracts && !(defaultRate > 0)) {
    throw new ExpectedError(
      `--target: no contract that is ${plainCount(options.months, 'month')} old has a ${target} within that time. Check the column, or change --months.`,
    );
  }

  await requireKnownMarks(
    session,
    { relation, columns },
    {
      ...options,
      isBad,
      skipped: [target, date, weight, ...contractColumns, ...names.filter(isNamedLikeWeight)],
    },
  );

  const profiles = names.map((name, at) => ({
    name,
    type: columns.get(name) ?? '',
    ...((counts['valores'] as unknown[])[at] as NumberProfile),
  }));
  const isKeyUsable = tableKey.every((name) => names.includes(name) && name !== target);
  const declaredKey = isKeyUsable ? tableKey : [];
  const id = options.id ? columnFor(columns, 'id', options.id) : recogniseId(profiles, rows, declaredKey);

  const skipped: Record<string, string> = {};
  const variables: ProposedVariable[] = [];
  for (const profile of profiles.filter(
    ({ name }) => ![target, id, date, weight, ...decisionColumns].includes(name),
  )) {
    const { name, type, distinct } = profile;
    const isDecision = granting.columns.includes(name) && !reserved.includes(name);
    const reason = isDecision ? 'it records the decision' : skipReason(profile, rows);
    const isProtected = await isProtectedColumn(session, relation, profile);
    const isCoded = isProtected && isInteger(type) && distinct <= maxCategories;
    if (reason) skipped[name] = reason;
    else variables.push({ name, isProtected, kind: isNumber(type) && !isCoded ? 'number' : 'category' });
  }

  const inputs = variables.filter(({ isProtected }) => !isProtected);
  if (inputs.length === 0) throw new ExpectedError('The table has no column that could be a variable.');
  const values = inputs.map(
    ({ name, kind }) =>
      `${quoteName(name)}::${kind === 'number' ? 'DOUBLE' : 'VARCHAR'} AS ${quoteName(name)}`,
  );
  const [sample = {}] = await allRows(
    session.connection,
    `SELECT ${values.join(', ')} FROM ${relation} LIMIT 1`,
  );

  // Any date but the application's may be that of the default, and a sampling weight usually depends on the outcome.
  const later = names.filter(
    (name) =>
      [target, weight, ...contractColumns, ...decisionColumns, ...granting.columns].includes(name) ||
      (name !== date && isDate(columns.get(name))),
  );
  const computedKey = id
    ? undefined
    : await computeKey(session, relation, {
        names,
        declaredKey,
        later,
        variables,
        isBad,
      });
  const key = computedKey?.selected ?? [`${quoteName(id ?? '')} AS proposta_id`];
  const selected = [
    ...key,
    ...(date ? [`${quoteName(date)} AS data_proposta`] : []),
    ...(usesContracts ? [] : [`${isBad} AS inadimplente`]),
    ...(weight ? [`${quoteName(weight)} AS ${quoteName(weightName(weight))}`] : []),
    ...decisionItems(columns, labels),
  ];
  return {
    selected,
    id,
    computedKey,
    contracts: contracts && { ...contracts, selected: [...key, ...contracts.selected] },
    weight: weight && weightName(weight),
    variables,
    gaps: await findUsualGaps(session, relation, { variables: inputs.map(({ name }) => name), date, isBad }),
    skipped,
    proxies: inputs.map(({ name }) => name).filter((name) => attributeOf(name)?.kind === 'proxy'),
    rows,
    defaultRate,
    sample,
    outcome,
    codes: profiles
      .filter(mayBeCode)
      .map(({ name }) => name)
      .filter((name) => inputs.some((each) => each.name === name)),
  };
};
