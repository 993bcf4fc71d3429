import { quoteText } from '../../../platform/duckdb/session.ts';
import type { SourceLayout } from '../../iceberg/governance.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import { failingRowsTable, rawColumns, rawLayouts } from '../../layouts/layouts.ts';
import { rawKindOf, type SideTable, sideTableOf } from '../../layouts/side-tables.ts';
import { originOf } from '../../lineage/lineage.ts';
import { factsOf, type GovernedTable, lineagesOf } from '../../policies/decide.ts';
import { builtInTables } from '../../policies/policies.ts';
import { type CopiedSubject, copiedSubjects } from '../links/graph.ts';
import { silversOf } from '../links/linked-rows.ts';
import type { TableRule } from './erase-table.ts';
import { anyOf, mentionSql, rowMentionSql } from './mentions.ts';
import { isOthersSql, type RawSource, rawRule, retentionEndsSql } from './raw-rows.ts';
import { personEdit } from './responses.ts';
import {
  deleteRule,
  derivedColumns,
  type ErasureRequest,
  inheritedSubjects,
  needsExactCopy,
  subjectRule,
} from './rules.ts';
import { predatesErasure, wasErasedWith } from './sources.ts';
import type { Subject } from './subjects.ts';
import { clearedSource, type Done, sourcesOf, type Walk } from './walk.ts';

export type Plan = {
  readonly rule?: TableRule;
  readonly subjects?: readonly Subject[];
  readonly stale?: readonly string[];
  /**
   * A SQL model's columns that are derived from a CPF, and may hold the CPF itself or a hash of it. Unless
   * the erasure rule finds the person's rows, these columns are reported as needing a rebuild.
   */
  readonly computed?: readonly string[];
};

const responsesRule = (
  source: RawSource & { readonly layout: SourceLayout },
  { table }: GovernedTable,
  request: ErasureRequest,
  hasCode: string,
): TableRule => {
  const [raw, schema] = [rawKindOf(table), currentSchema(table.metadata)];
  const mentions = (names: readonly string[]): string =>
    anyOf([
      hasCode,
      ...schema.fields
        .filter(({ name }) => names.includes(name))
        .map((field) => mentionSql(field, request.cpf)),
    ]);
  // The bronze table of a stream has one event per row, so whole rows can be deleted.
  if (raw !== 'responses') return rawRule(raw, source, mentions(rawLayouts.events.content), request);
  return {
    ...deleteRule(mentions(rawLayouts.responses.content)),
    edit: personEdit(
      source.subjects.filter(({ erase }) => erase !== 'keep'),
      source.layout,
      request,
    ),
  };
};

/**
 * Returns the erasure rule for a quarantine, change or bronze table, provided the person is gone from every
 * table whose rows it copies.
 */
const sidePlan = async (
  walk: Walk,
  governed: GovernedTable,
  { of, kind }: SideTable,
  hasCode: string,
): Promise<Plan> => {
  const { name, table } = governed;
  const schema = currentSchema(table.metadata);
  const { request } = walk;
  const bronze = kind === 'responses' ? name : of;
  const isDeclared = (await walk.visit(of))?.subjects.length;
  const names =
    bronze.startsWith('bronze.') && !(kind === 'raw' && isDeclared)
      ? silversOf(walk, bronze).map((each) => each.name)
      : [of];
  const sources: Done[] = [];
  for (const each of names) {
    const source = await clearedSource(walk, each);
    if (!source) return {};
    sources.push(source);
  }
  const [first] = sources;
  if (!first) return {};
  const source = { ...first, subjects: sources.flatMap(({ subjects }) => subjects) };

  const loaded = rawKindOf(table) === 'loadQuarantine' && walk.tables.get(of);
  const ends = loaded ? await retentionEndsSql(loaded.table, source, request) : [];
  return {
    rule:
      kind === 'raw'
        ? rawRule(
            rawKindOf(table),
            source,
            anyOf([rowMentionSql({ schema }, request.cpf), hasCode]),
            request,
            ends,
          )
        : responsesRule(source, governed, request, hasCode),
  };
};

/**
 * Returns the columns by which a person's rows can be erased from a SQL model: codes, such as customer numbers, and
 * JSON documents that the model copied from its sources. Returns none while a source still has rows of the person, such
 * as retained contracts, because the model's rows may derive from those rows.
 */
const erasableCopies = async (walk: Walk, governed: GovernedTable): Promise<CopiedSubject[]> => {
  const copies = copiedSubjects(walk, governed).filter(needsExactCopy);
  for (const source of copies.length > 0 ? sourcesOf(walk, governed) : []) {
    const done = await walk.visit(source);
    const isCopied = copies.some(({ sources }) => sources.includes(source));
    if ((isCopied || done?.subjects.length) && !done?.isClear) return [];
  }
  return copies;
};

const modelPlan = async (walk: Walk, governed: GovernedTable): Promise<Plan> => {
  const [{ deps, visit, versions }, { name, table }] = [walk, governed];
  const exact = await erasableCopies(walk, governed);
  const [lineage] = lineagesOf(deps.policies, name, factsOf(table));
  const [subjects, stale, computed]: [Subject[], string[], string[]] = [[...exact], [], []];
  for (const source of lineage?.tables ?? []) {
    const done = await visit(source);
    if (!lineage || !done?.isClear) continue;
    const inherited = inheritedSubjects(lineage, source, done.subjects);
    subjects.push(...inherited);
    const own = done.subjects.flatMap((subject) => subject.own);
    if (versions.get(source)?.rows)
      stale.push(...(lineage.unknown ? ['*'] : derivedColumns(lineage, source, own)));
    const origins = done.subjects
      .filter((subject) => !needsExactCopy(subject))
      .map(({ column }) => originOf(source, column));
    const copiesCpf = lineage.columns.some(({ copies }) => copies.some((origin) => origins.includes(origin)));
    const isCopied = copiesCpf || exact.some(({ sources }) => sources.includes(source));
    if (isCopied || (done.rows === 0 && !(await predatesErasure(deps, name, source, done.erasedAt))))
      continue;
    const columns = lineage.unknown ? ['*'] : derivedColumns(lineage, source, own);
    if (inherited.length === 0) stale.push(...columns);
    else if (done.rows > 0 || !(await wasErasedWith(deps, name, source))) computed.push(...columns);
  }
  return { subjects, stale, computed };
};

/**
 * Decides how to erase a person from a table, using its own erasure settings or those of its source tables.
 * @param hasCode a SQL condition that matches rows with one of the person's codes, such as a customer number
 */
export const planOf = async (walk: Walk, governed: GovernedTable, hasCode: string): Promise<Plan> => {
  const { name, table, policy } = governed;
  const { request } = walk;
  const schema = currentSchema(table.metadata);
  // Lastro's built-in tables are erased by the signature desk and the order archive, which apply their own
  // retention periods.
  if ((await builtInTables()).has(name)) return {};
  const declared = walk.declared.get(name) ?? [];
  const side = sideTableOf(name, table.metadata.properties);
  if (declared.length === 0 && side && side.kind !== 'history')
    return sidePlan(walk, governed, side, hasCode);
  // A stored API response also contains other people's records, so an erasure declared on the bronze table
  // must not delete the whole row.
  if (side && rawKindOf(table) === 'responses') return sidePlan(walk, governed, side, hasCode);
  if (name === failingRowsTable) {
    const cleared: string[] = [];
    for (const other of walk.tables.keys()) {
      const source = await clearedSource(walk, other);
      if (source)
        cleared.push(
          `(${rawColumns.failingRows.table} = ${quoteText(other)} AND NOT ${isOthersSql('failingRows', source, request)})`,
        );
    }
    return cleared.length === 0
      ? {}
      : {
          rule: deleteRule(
            `(${anyOf(cleared)} AND (${rowMentionSql({ schema }, request.cpf)} OR ${hasCode}))`,
          ),
        };
  }
  const { subjects: inherited = [], stale = [], computed = [] } = await modelPlan(walk, governed);
  const current = side?.kind === 'history' ? await walk.visit(side.of) : undefined;
  const subjects = [...declared, ...inherited];
  return subjects.length === 0
    ? { stale }
    : {
        subjects,
        stale,
        computed,
        rule: subjectRule(subjects, policy, schema, request, current?.erasedVersions),
      };
};
