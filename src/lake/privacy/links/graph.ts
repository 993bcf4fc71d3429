/**
 * The links between the lake's tables. A *link* is a column of codes that declares `via`, such as a contract's
 * `cod_cliente`. Its *target* is the column it refers to, such as `core.clientes.cod_cliente`. The target's table
 * identifies each code's owner, by a CPF or by another link.
 */

import { keepsLinkedRows } from '../../iceberg/governance.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import type { Policies } from '../../iceberg/policy-schema.ts';
import type { Field } from '../../iceberg/schema/schema.ts';
import type { Lake } from '../../iceberg/table.ts';
import { findTable } from '../../iceberg/tables.ts';
import { isScoresTable, numberedKey, scoredKeyColumn, scoredKeyOf } from '../../layouts/batch-scores.ts';
import { failingRowsTable, rawColumns } from '../../layouts/layouts.ts';
import { rawKindOf, rawSourcesOf, sideTableOf } from '../../layouts/side-tables.ts';
import { type Origin, originOf, parseOrigin } from '../../lineage/lineage.ts';
import { factsOf, type GovernedTable, governedTables, lineagesOf } from '../../policies/decide.ts';
import { keyOf } from '../erasure/returns/identity.ts';
import { derivedColumns } from '../erasure/rules.ts';
import {
  declaredSubjects,
  isLink,
  isNumeric,
  type Link,
  ownersAmong,
  parseTarget,
  type Subject,
} from '../erasure/subjects.ts';

export type LinkGraph = {
  readonly policies: Policies;
  readonly tables: ReadonlyMap<string, GovernedTable>;
  /** The declared links of all tables. */
  readonly links: readonly Link[];
  /** Every column that a `via` or the key of batch scores refers to, such as `core.clientes.cod_cliente`. */
  readonly targets: ReadonlySet<string>;
  /** Whether any table's retention period also keeps linked rows. */
  readonly hasLinkedPeriods: boolean;
};

export const fieldsOf = ({ table }: GovernedTable): readonly Field[] => currentSchema(table.metadata).fields;

export const ownSubjects = (governed: GovernedTable): Subject[] =>
  declaredSubjects(governed.policy, { fields: fieldsOf(governed) });

export const linkGraph = (policies: Policies, tables: readonly GovernedTable[]): LinkGraph => {
  const subjects = tables.flatMap(ownSubjects);
  const links = subjects.filter(isLink);
  const known = { policies, tables: new Map(tables.map((each) => [each.name, each])) };
  const inherited = tables.flatMap((each) => scoredLinks(known, each));

  return {
    ...known,
    links,
    targets: new Set([...links, ...inherited].map(({ target }) => target)),
    hasLinkedPeriods: subjects.some(({ retain }) => keepsLinkedRows(retain)),
  };
};

export const readLinkGraph = async ({
  lake,
  policies,
}: {
  lake: Lake;
  policies: Policies;
}): Promise<LinkGraph> => linkGraph(policies, await governedTables(lake, policies));

/**
 * A graph lacks the tables that cannot be read. Work that must know whose rows a link leads to cannot go on without them.
 * @throws UnreadableTableError
 */
export const requireReadableTargets = async (lake: Lake, graph: LinkGraph): Promise<void> => {
  for (const target of graph.targets) {
    const { table } = parseTarget(target);
    if (!graph.tables.has(table)) await findTable(lake, table);
  }
};

/** Whether a table only repeats another's rows: as history, in a raw form, or under a legal hold. */
export const isCopyTable = ({ name, table, policy }: GovernedTable): boolean =>
  name === failingRowsTable ||
  policy.heldSource !== undefined ||
  sideTableOf(name, table.metadata.properties) !== undefined;

/**
 * Returns this table's columns that are targets of a `via` link. They are treated as identifying a person, so that SQL
 * models inherit the link: if a model copies `core.clientes.cod_cliente`, that column identifies each row's customer.
 */
const targetsAsLinks = ({ targets }: LinkGraph, governed: GovernedTable): Subject[] => {
  const subjects = ownSubjects(governed);
  const [owner] = ownersAmong(subjects);
  if (!owner || owner.parts) return [];

  return fieldsOf(governed).flatMap((field) => {
    const column = field.name.toLowerCase();
    const target = `${governed.name}.${column}`;
    const isNewLink = targets.has(target) && !subjects.some((subject) => subject.column === column);
    return isNewLink ? [{ column, field: column, erase: owner.erase, own: owner.own, target }] : [];
  });
};

/** An identifying column that a SQL model copies unchanged from the tables `sources`. */
export type CopiedSubject = Subject & { readonly sources: readonly string[] };

/** Returns the columns of a SQL model or of batch scores that are unchanged copies of its sources' identifying columns. */
export const copiedSubjects = (
  graph: LinkGraph,
  governed: GovernedTable,
  readers: readonly string[] = [],
): CopiedSubject[] => {
  const { name, table } = governed;
  if (isScoresTable(table)) return scoredLinks(graph, governed);

  const [lineage] = lineagesOf(graph.policies, name, factsOf(table));
  if (!lineage || readers.includes(name)) return [];

  const sources = lineage.tables.flatMap((each) => graph.tables.get(each) ?? []);
  const origins = sources.flatMap((source) =>
    [...subjectsOf(graph, source, [...readers, name]), ...targetsAsLinks(graph, source)].map((subject) => ({
      subject,
      source: source.name,
      origin: originOf(source.name, subject.column),
    })),
  );

  return lineage.columns.flatMap(({ name: field, copies }) => {
    const copied = origins.filter(({ origin }) => copies.includes(origin));
    // A column inherits a link only if all its source columns refer to the same target. A UNION may mix customer and
    // supplier numbers in one column, where `7` could be either.
    const isUnmixed = (target: string): boolean =>
      copies.every((copy) =>
        copied.some(({ origin, subject }) => origin === copy && subject.target === target),
      );

    return copied
      .filter(
        ({ subject: { target }, origin }) => origin === copied[0]?.origin && (!target || isUnmixed(target)),
      )
      .map(({ subject, source }) => ({
        ...subject,
        column: field.toLowerCase(),
        field,
        retain: undefined,
        own: subject.parts ? [field.toLowerCase()] : derivedColumns(lineage, source, subject.own),
        sources: copied.map((each) => each.source),
      }));
  });
};

/**
 * Returns the columns that identify a row's owner: those that the table declares, or else those copied from sources.
 */
export const subjectsOf = (
  graph: LinkGraph,
  governed: GovernedTable,
  readers: readonly string[] = [],
): Subject[] => {
  const declared = ownSubjects(governed);
  return declared.length > 0 ? declared : copiedSubjects(graph, governed, readers);
};

/** Returns the tables that preserve, for a legal hold, rows that were removed from the table `name`. */
export const heldCopiesOf = ({ tables }: LinkGraph, name: string): GovernedTable[] =>
  [...tables.values()].filter(
    ({ policy, table }) => policy.heldSource && rawSourcesOf(table.metadata.properties).includes(name),
  );

/**
 * Returns the columns that identify who owns each code in `target`, such as `cpf` for `core.clientes.cod_cliente`. If
 * that table was dropped, uses a copy made for a legal hold.
 */
export const ownersOf = (graph: LinkGraph, target: string): readonly Subject[] => {
  const { table } = parseTarget(target);
  const governed = graph.tables.get(table) ?? heldCopiesOf(graph, table)[0];
  return governed ? ownersAmong(subjectsOf(graph, governed)) : [];
};

/**
 * Returns each way from a column to a CPF, as the columns that identify the person in the tables that it passes, such as
 * `core.contratos.cod_cliente` and `core.clientes.cpf`. A CPF column has one empty path, and a broken link has none.
 */
export const pathsToCpf = (
  graph: LinkGraph,
  subject: Subject,
  passed: readonly string[] = [],
): string[][] => {
  if (!isLink(subject)) return [[]];

  const { table } = parseTarget(subject.target);
  if (passed.includes(table)) return [];
  return ownersOf(graph, subject.target).flatMap((owner) =>
    pathsToCpf(graph, owner, [...passed, table]).map((rest) => [`${table}.${owner.column}`, ...rest]),
  );
};

/** Sorts the columns `targets` and their dependencies topologically: customer numbers before contract numbers. */
export const inLinkOrder = (graph: LinkGraph, targets: Iterable<string>): string[] => {
  const [seen, ordered] = [new Set<string>(), new Set<string>()];
  const add = (target: string): void => {
    if (seen.has(target)) return;

    seen.add(target);
    for (const owner of ownersOf(graph, target).filter(isLink)) add(owner.target);
    ordered.add(target);
  };

  for (const target of targets) add(target);
  return [...ordered];
};

const codeName = /(^|_)(id|cod|codigo|code|cd|nr|num|contrato|conta|matricula)(_|$)/;

/**
 * Guesses the column by which other tables may refer to this table of people: its single-column key or, failing that,
 * the first column named like a code. Columns that already identify the person are excluded.
 */
const keyColumnOf = (governed: GovernedTable): string | undefined => {
  const subjects = ownSubjects(governed);
  const repeatsOthers = isCopyTable(governed) || rawKindOf(governed.table) || isScoresTable(governed.table);
  if (subjects.length === 0 || repeatsOthers) return undefined;

  const others = fieldsOf(governed)
    .filter((field) => field.type === 'string' || isNumeric(field))
    .map(({ name }) => name.toLowerCase())
    .filter((name) => name !== rawColumns.responses.id && !subjects.some(({ column }) => column === name));
  const key = keyOf(governed.table).join().toLowerCase();
  // If the key declares `via`, its codes come from another table, and other tables should refer to that one instead.
  if (subjects.some((subject) => isLink(subject) && subject.column === key)) return undefined;

  return others.find((name) => name === key) ?? others.find((name) => codeName.test(name));
};

type KnownTables = Pick<LinkGraph, 'policies' | 'tables'>;

/** Follows a column through the SQL models that copy it, until a table says whose its rows are or copies it from none. */
export const issuerOf = (
  graph: KnownTables,
  origin: Origin,
  passed: readonly Origin[] = [],
): { governed: GovernedTable; column: string } | undefined => {
  const { table, column } = parseOrigin(origin);
  const governed = graph.tables.get(table);
  if (!governed || passed.includes(origin)) {
    return undefined;
  }

  const hasOwner = ownersAmong(ownSubjects(governed)).length > 0;
  const [lineage] = hasOwner ? [] : lineagesOf(graph.policies, table, factsOf(governed.table));
  const [copied, ...others] =
    lineage?.columns.find(({ name }) => name.toLowerCase() === column)?.copies ?? [];
  return copied && others.length === 0 ? issuerOf(graph, copied, [...passed, origin]) : { governed, column };
};

/** Returns the link that batch scores inherit from the column that their key was read from, unless they declare a rule. */
export const scoredLinks = (graph: KnownTables, governed: GovernedTable): (CopiedSubject & Link)[] => {
  const origin = scoredKeyOf(governed.table);
  const inherits = origin !== undefined && origin !== numberedKey && ownSubjects(governed).length === 0;
  const issuer = inherits && issuerOf(graph, origin);
  if (!issuer) return [];

  const source = issuer.governed.name;
  const subjects = ownSubjects(issuer.governed);
  const [owner] = ownersAmong(subjects);
  const identifying = subjects.find(({ column }) => column === issuer.column);
  const target = identifying ? identifying.target : `${source}.${issuer.column}`;
  if (!owner || !target) return [];

  const { erase } = identifying ?? owner;
  const own = [scoredKeyColumn, ...governed.policy.personal.keys()];
  return [{ target, erase, column: scoredKeyColumn, field: scoredKeyColumn, own, sources: [source] }];
};

/** Whether a link or its table's key says that a column has codes, and not only its name. */
export const isStatedKey = ({ targets, tables }: LinkGraph, target: string): boolean => {
  const { table, column } = parseTarget(target);
  const governed = tables.get(table);
  const key = governed ? keyOf(governed.table) : [];
  return targets.has(target) || key.some((name) => name.toLowerCase() === column);
};

/** Returns the columns that a `via` refers to or might later refer to, such as the key of a table of customers. */
export const possibleTargets = (graph: LinkGraph): string[] => {
  const keys = [...graph.tables.values()].flatMap((governed) => {
    const column = keyColumnOf(governed);
    return column ? [`${governed.name}.${column}`] : [];
  });
  return [...new Set([...graph.targets, ...keys])];
};
