/** Counts the rows whose owner Lastro cannot identify, so that a search never appears more complete than it was. */

import { allRows, quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import { currentTargets } from '../../../platform/privacy/first-names.ts';
import { codeHashing, hasHashedCodes, readClaimedHashes } from '../../../platform/privacy/former-codes.ts';
import type { PersonCode } from '../../../platform/privacy/person-codes.ts';
import { suppressionIdsOf } from '../../../platform/privacy/suppressions.ts';
import { cpfCandidatesDuckDb } from '../../../shared/cpf-mentions.ts';
import { planFiles } from '../../iceberg/scan/scan.ts';
import type { Field } from '../../iceberg/schema/schema.ts';
import { isScoresTable } from '../../layouts/batch-scores.ts';
import { rawKindOf } from '../../layouts/side-tables.ts';
import { countRows } from '../../maintenance/matching-files.ts';
import { factsOf, type GovernedTable, lineagesOf } from '../../policies/decide.ts';
import { queryPlans, type SearchDeps } from '../../scan-groups.ts';
import type { CodeRows, LakeDeps, UnsearchedTable } from '../erasure/contract.ts';
import type { InventoryTable } from '../erasure/inventory.ts';
import { codesIn, hasValueSql, type SoughtPerson, subjectValueSql } from '../erasure/matching.ts';
import { anyOf } from '../erasure/mentions.ts';
import { isLink, type Subject } from '../erasure/subjects.ts';
import { unsearchedBronze } from './bronze-codes.ts';
import {
  fieldsOf,
  inLinkOrder,
  isCopyTable,
  isStatedKey,
  type LinkGraph,
  ownersOf,
  ownSubjects,
  scoredLinks,
} from './graph.ts';
import { linkValuesOf, originalsOf } from './linked-rows.ts';
import { proposeLinks } from './proposals.ts';
import { planPresent, targetCodeSql } from './scans.ts';
import { findUnlinkedCodes } from './unlinked-codes.ts';

/**
 * Returns a SQL condition that one CPF check digit of the number `__n` is correct. `place` counts from the right: 0 is
 * the last digit, and 1 the one before it.
 */
const checkDigitSql = (place: number): string => {
  const digit = (at: number): string => `(__n // ${10 ** at} % 10)`;
  const weighted = Array.from({ length: 10 - place }, (_, at) => `${digit(place + 1 + at)} * ${at + 2}`);
  return `(${weighted.join(' + ')}) * 10 % 11 % 10 = ${digit(place)}`;
};

/**
 * Returns a SQL condition that is true if `text` has a CPF or looks like a CNPJ. The CPF's check digits are verified,
 * to rule out long customer numbers.
 */
const isDocumentSql = (text: string): string => {
  const plain = `replace(replace(replace(${text}, '.', ''), '-', ''), '/', '')`;
  const number = `coalesce(TRY_CAST(${plain} AS BIGINT), ${cpfCandidatesDuckDb(text)}[1])`;
  const isValid = `__n >= ${10 ** 11} OR (__n > 0 AND ${checkDigitSql(0)} AND ${checkDigitSql(1)})`;
  return `CASE WHEN coalesce(strlen(${text}), 0) < 8 THEN false WHEN list_transform([${number}], lambda __n: ${isValid})[1] THEN true
    ELSE regexp_full_match(${plain}, '[0-9A-Z]{12}[0-9]{2}') END`;
};

const stagedName = (target: string): string => quoteName(`codes of ${target}`);

const isKnownCodeSql = (value: string, target: string): string =>
  `coalesce(${value} IN (FROM ${stagedName(target)}), false)`;

/** SQL for whether a row has a CPF, a CNPJ or a code with a known owner. It needs the codes that `findUnsearched` stages. */
export const isIdentifiedSql = (subjects: readonly Subject[], fields: readonly Field[]): string =>
  anyOf(
    subjects.map((subject) => {
      const value = subjectValueSql(subject, fields);
      return isLink(subject) ? isKnownCodeSql(value, subject.target) : isDocumentSql(value);
    }),
  );

const hashBatch = 20_000;

/**
 * Adds to the DuckDB table of known codes (see `stageKnownCodes`) each code whose owner is recorded only as a hash,
 * because the owner's row was removed or erased.
 */
const stageHashedCodes = async (deps: SearchDeps, graph: LinkGraph, target: string): Promise<void> => {
  const [{ erasures }, { connection }] = [deps.lake, deps.session];
  if (!erasures || !(await hasHashedCodes(erasures.db, target))) return;

  await connection.run('CREATE OR REPLACE TABLE unowned_codes (code VARCHAR)');
  for (const governed of graph.tables.values())
    for (const { valueSql } of linkValuesOf(graph, governed).filter(({ link }) => link.target === target))
      await queryPlans(
        deps,
        [await planFiles(deps.lake, governed.table)],
        (rows, fields) =>
          `INSERT INTO unowned_codes SELECT DISTINCT __code FROM (SELECT ${valueSql(fields)} AS __code FROM ${rows})
           WHERE __code NOT IN (FROM ${stagedName(target)}) AND __code IS NOT NULL`,
      );

  const hashing = await codeHashing(erasures);
  for (let from = 0; ; from += hashBatch) {
    const rows = await allRows(
      connection,
      `FROM unowned_codes WHERE rowid >= ${from} AND rowid < ${from + hashBatch}`,
    );
    if (rows.length === 0) return;

    const codes = rows.map(({ code }) => String(code));
    const byHash = new Map(
      codes.flatMap((code) => hashing({ target, code }).map((hash) => [hash, code] as const)),
    );
    const claimed = await readClaimedHashes(erasures.db, target, [...byHash.keys()]);
    const known = [...claimed].flatMap((hash) => byHash.get(hash) ?? []);
    await connection.run(
      `INSERT INTO ${stagedName(target)} SELECT unnest([${known.map(quoteText)}]::VARCHAR[])`,
    );
  }
};

/** For each column that a `via` refers to, creates a DuckDB table of the codes whose owner is known. */
const stageKnownCodes = async (deps: SearchDeps, graph: LinkGraph, person: SoughtPerson): Promise<void> => {
  for (const target of graph.targets)
    await deps.session.connection.run(
      `CREATE OR REPLACE TABLE ${stagedName(target)} AS SELECT unnest([${codesIn(person, target).map(quoteText)}]::VARCHAR[])`,
    );

  for (const target of inLinkOrder(graph, graph.targets)) {
    await queryPlans(
      deps,
      await planPresent(deps.lake, graph, target),
      (rows, fields) =>
        `INSERT INTO ${stagedName(target)} SELECT ${targetCodeSql(target, fields)} AS __code FROM ${rows}
       WHERE ${hasValueSql('__code')} AND ${isIdentifiedSql(ownersOf(graph, target), fields)}`,
    );
    await stageHashedCodes(deps, graph, target);
  }
};

/**
 * Returns a SQL condition for the quarantined rows whose owner can be found by a code, such as a customer number.
 * Returns undefined unless the original table identifies people only by codes: a search finds a CPF anywhere in a
 * quarantined row's text, so other quarantines count as fully searched.
 */
const quarantineCheck = (
  graph: LinkGraph,
  governed: GovernedTable,
): { subjects: Subject[]; isSearched: string } | undefined => {
  const subjects = rawKindOf(governed.table)?.endsWith('Quarantine')
    ? originalsOf(graph, governed).flatMap(ownSubjects)
    : [];
  if (subjects.length === 0 || !subjects.every(isLink)) return undefined;

  const values = linkValuesOf(graph, governed);
  return {
    subjects,
    isSearched: anyOf(values.map(({ link, valueSql }) => isKnownCodeSql(valueSql([]), link.target))),
  };
};

/** Whether all of a table's rows come from other lake tables. */
export const isDerivedTable = ({ policies }: LinkGraph, governed: GovernedTable): boolean =>
  isCopyTable(governed) ||
  lineagesOf(policies, governed.name, factsOf(governed.table)).some(({ tables }) => tables.length > 0);

/**
 * Returns the tables that could not be fully searched. Tables with a column that might identify the person come first.
 * `codeRows` are the rows in which such a column has one of the person's codes.
 * @param tables the tables to report on, as they were before the erasure
 */
export const findUnsearched = async (
  deps: LakeDeps,
  graph: LinkGraph,
  tables: readonly InventoryTable[],
  person: SoughtPerson,
): Promise<{ unsearched: UnsearchedTable[]; codeRows: CodeRows[] }> => {
  await stageKnownCodes(deps, graph, person);

  // Collect the columns in which the person has codes, such as `core.clientes.cod_cliente`, to suggest `via` links to
  // them. Read `erased_codes` too, because an earlier erasure may have removed the person's rows.
  const { rows } = await deps.pool.query<Pick<PersonCode, 'target' | 'ownership'>>(
    'SELECT DISTINCT target, ownership FROM erased_codes WHERE suppression_id = ANY ($1) ORDER BY 1',
    [await suppressionIdsOf(deps.lake.erasures, person.cpf)],
  );
  const current = await currentTargets(deps.pool);
  const remembered = rows.map((row) => ({ ...row, target: current(row.target) }));

  // A column that is only named like a code, such as the count `num_atrasos`, is no key if others have the same value.
  const identifying = [...(person.codes ?? []), ...remembered].filter(
    ({ target, ownership }) => ownership === 'own' || isStatedKey(graph, target),
  );
  const keys = [...new Set(identifying.map(({ target }) => target))];

  const found: UnsearchedTable[] = [];
  const codeRows: CodeRows[] = [];
  for (const governed of tables) {
    const [{ name, table }, fields] = [governed, fieldsOf(governed)];
    const own = [...ownSubjects(governed), ...scoredLinks(graph, governed)];
    const isDerived = isDerivedTable(graph, governed);
    if (!isDerived)
      codeRows.push(...(await findUnlinkedCodes(deps, graph, governed, { person, targets: keys })));

    const isDeclaredStream = own.length > 0 && rawKindOf(table) === 'events';
    const check =
      isDerived && !isDeclaredStream
        ? quarantineCheck(graph, governed)
        : { subjects: own, isSearched: isIdentifiedSql(own, fields) };
    if (!check) {
      found.push(...(await unsearchedBronze(deps, graph, governed, keys)));
      continue;
    }

    const unlinked = fields.filter(
      (field) => !own.some((each) => isLink(each) && each.column === field.name.toLowerCase()),
    );
    const possibleLinks = isDerived ? [] : proposeLinks(graph, keys, name, unlinked);
    // Skip a table with undeclared CPFs: the CPF search scans it anyway, and reports matches as remaining data.
    if (own.length === 0 && governed.hasCpfs && possibleLinks.length === 0) continue;

    const isFilled = anyOf(own.map((subject) => hasValueSql(subjectValueSql(subject, fields))));
    const plan = await planFiles(deps.lake, table);
    const [rows = 0] = await countRows(deps, plan, [`NOT ${check.isSearched}`]);
    const [empty = 0] = rows > 0 && own.length > 0 ? await countRows(deps, plan, [`NOT ${isFilled}`]) : [];
    const declared = [...new Set(check.subjects.map(({ column }) => column))];
    if (rows > 0) {
      found.push({
        table: name,
        rows,
        empty,
        declared,
        possibleLinks,
        ...(isScoresTable(table) && { isScores: true }),
      });
    }
  }

  found.sort((one, other) => Math.sign(other.possibleLinks.length) - Math.sign(one.possibleLinks.length));
  return { unsearched: found, codeRows };
};
