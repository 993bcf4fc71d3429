/**
 * Finds rows that have a person's full name or e-mail address, but nobody's CPF or code. They are only reported: two
 * people can have one name, and a family can share an address.
 */

import { quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import { mayBeNameField } from '../../../platform/privacy/search.ts';
import { planFiles } from '../../iceberg/scan/scan.ts';
import { countRows } from '../../maintenance/matching-files.ts';
import type { LakeDeps, LakeRequest, PossibleRows } from '../erasure/contract.ts';
import type { InventoryTable } from '../erasure/inventory.ts';
import { anyOf } from '../erasure/mentions.ts';
import { isDerivedTable, isIdentifiedSql } from './coverage.ts';
import { fieldsOf, type LinkGraph, ownSubjects } from './graph.ts';

const comparableSql = (text: string): string => `strip_accents(lower(trim(${text})))`;

const possibleRowsIn = async (
  deps: LakeDeps,
  governed: InventoryTable,
  namesAndEmails: readonly string[],
): Promise<PossibleRows[]> => {
  const [subjects, fields] = [ownSubjects(governed), fieldsOf(governed)];
  const mayNamePerson = (column: string): boolean =>
    governed.policy.personal.has(column.toLowerCase()) || mayBeNameField(column) || /mail/i.test(column);
  const columns = fields
    .filter(({ name, type }) => type === 'string' && mayNamePerson(name))
    .map(({ name }) => name)
    .filter((name) => !subjects.some(({ column }) => column === name.toLowerCase()));
  if (columns.length === 0) {
    return [];
  }

  const sought = namesAndEmails.map((text) => comparableSql(quoteText(text)));
  const matches = columns.map((column) => {
    // In a row about two people, the payee's CPF does not say whose the payer's name is.
    const owners = subjects.filter(({ own }) => own.includes(column.toLowerCase()));
    const isIdentified = isIdentifiedSql(owners.length > 0 ? owners : subjects, fields);
    return `CASE WHEN ${comparableSql(quoteName(column))} IN (${sought}) THEN NOT ${isIdentified} ELSE false END`;
  });

  const plan = await planFiles(deps.lake, governed.table);
  const [rows = 0, ...byColumn] = await countRows(deps, plan, [anyOf(matches), ...matches]);
  return rows > 0 ? [{ table: governed.name, rows, columns: columns.filter((_, at) => byColumn[at]) }] : [];
};

/** Call it after `findUnsearched`, and before any row changes. */
export const findPossibleRows = async (
  deps: LakeDeps,
  graph: LinkGraph,
  tables: readonly InventoryTable[],
  { namesAndEmails = [] }: LakeRequest,
): Promise<PossibleRows[]> => {
  const found: PossibleRows[] = [];

  for (const governed of namesAndEmails.length > 0 ? tables : []) {
    // Until its CPFs are declared, a table cannot tell a row without one from a namesake's.
    const hasOnlyUndeclaredCpfs = governed.hasCpfs && ownSubjects(governed).length === 0;
    if (!hasOnlyUndeclaredCpfs && !isDerivedTable(graph, governed)) {
      found.push(...(await possibleRowsIn(deps, governed, namesAndEmails)));
    }
  }
  return found;
};
