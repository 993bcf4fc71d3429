/** Finds rows that have one of a person's codes in a column that is named like a link, but is not declared as one. */

import { type PersonCode, readErasedCodes } from '../../../platform/privacy/person-codes.ts';
import { suppressionIdsOf } from '../../../platform/privacy/suppressions.ts';
import { planFiles, type ScanPlan } from '../../iceberg/scan/scan.ts';
import { isScoresTable } from '../../layouts/batch-scores.ts';
import { countRows } from '../../maintenance/matching-files.ts';
import { queryPlans } from '../../scan-groups.ts';
import type { CodeRows, LakeDeps } from '../erasure/contract.ts';
import type { InventoryTable } from '../erasure/inventory.ts';
import {
  codesIn,
  isAmongSql,
  isAnyPersonSql,
  type SoughtPerson,
  subjectValueSql,
} from '../erasure/matching.ts';
import { rowMentionSql } from '../erasure/mentions.ts';
import { parseTarget } from '../erasure/subjects.ts';
import { fieldsOf, type LinkGraph, ownSubjects, possibleTargets, scoredLinks } from './graph.ts';
import { isRowNumber, makesCycle, namesFor, proposedLink } from './proposals.ts';
import { candidateCodesSql } from './scans.ts';

type Candidate = { readonly column: string; readonly target: string };

/** `cod_cliente_favorecido` and `conta_destino` may have the codes of `cod_cliente` and `conta`; `valor_conta` has not. */
const isNamedLike = (column: string, name: string): boolean =>
  name.includes('_') ? `_${column}_`.includes(`_${name}_`) : `${column}_`.startsWith(`${name}_`);

const candidatesIn = (
  graph: LinkGraph,
  governed: InventoryTable,
  targets: readonly string[],
): Candidate[] => {
  const subjects = [...ownSubjects(governed), ...scoredLinks(graph, governed)];
  // A table numbers its own rows, although another table's key may have the same name.
  const isOwnKey = (column: string, target: string): boolean =>
    column === parseTarget(target).column && possibleTargets(graph).includes(`${governed.name}.${column}`);
  const undeclared = fieldsOf(governed)
    .map(({ name }) => name.toLowerCase())
    .filter((name) => !subjects.some(({ column }) => column === name))
    .filter((name) => !isRowNumber(graph, governed.name, name));

  return undeclared.flatMap((column) =>
    targets
      .filter((target) => !makesCycle(graph, governed.name, target) && !isOwnKey(column, target))
      .filter((target) => namesFor(graph, target).some((name) => isNamedLike(column, name)))
      .map((target) => ({ column, target })),
  );
};

/** Returns the codes in a column that an earlier erasure knew as the person's. Their rows in the target are gone. */
const erasedCodesIn = async (
  deps: LakeDeps,
  plan: ScanPlan,
  { column, target }: Candidate,
  cpf: string,
): Promise<string[]> => {
  const { erasures } = deps.lake;
  const erased = erasures && (await readErasedCodes(erasures, target, await suppressionIdsOf(erasures, cpf)));
  if (!erased?.buckets.size) return [];

  const found = await queryPlans<Pick<PersonCode, 'code'>>(deps, [plan], (rows, fields) =>
    candidateCodesSql(rows, subjectValueSql({ column }, fields), erased.buckets),
  );
  return found
    .map(({ code }) => code)
    .filter((code) => erased.find(code).some(({ ownership }) => ownership === 'own'));
};

/**
 * Counts a table's rows with the person's codes, apart from those that a declaration or the CPF already finds.
 * @param targets the columns in which the person has or had codes, such as `core.clientes.cod_cliente`
 */
export const findUnlinkedCodes = async (
  deps: LakeDeps,
  graph: LinkGraph,
  governed: InventoryTable,
  { person, targets }: { readonly person: SoughtPerson; readonly targets: readonly string[] },
): Promise<CodeRows[]> => {
  const candidates = candidatesIn(graph, governed, targets);
  if (candidates.length === 0) return [];

  const fields = fieldsOf(governed);
  const plan = await planFiles(deps.lake, governed.table);
  const isFound = `(${isAnyPersonSql(ownSubjects(governed), fields, person)} OR ${rowMentionSql(plan, person.cpf)})`;
  const conditions: string[] = [];
  for (const candidate of candidates) {
    const codes = [
      ...codesIn(person, candidate.target),
      ...(await erasedCodesIn(deps, plan, candidate, person.cpf)),
    ];
    conditions.push(
      `CASE WHEN ${isAmongSql(subjectValueSql(candidate, fields), codes)} THEN NOT ${isFound} END`,
    );
  }

  const counts = await countRows(deps, plan, conditions);
  const found = candidates.map(({ column, target }, at) => ({
    table: governed.name,
    rows: counts[at] ?? 0,
    link: proposedLink(column, target),
    ...(isScoresTable(governed.table) && { isScores: true }),
  }));
  return found.filter(({ rows }) => rows > 0);
};
