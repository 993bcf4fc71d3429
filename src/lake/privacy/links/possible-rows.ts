/**
 * Finds rows that have a person's full name or e-mail address, but nobody's CPF or code. They are not erased: two
 * people can have one name, and a family can share an address.
 */

import { quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import { readNameHashes } from '../../../platform/privacy/erased-names.ts';
import { personIdSql } from '../../../platform/privacy/person-ids.ts';
import { mayBeNameField } from '../../../platform/privacy/search.ts';
import { suppressionIdsOf } from '../../../platform/privacy/suppressions.ts';
import { planFiles } from '../../iceberg/scan/scan.ts';
import { countRows } from '../../maintenance/matching-files.ts';
import { scanGroups } from '../../scan.ts';
import { inGroups } from '../../scan-groups.ts';
import type { LakeDeps, LakeRequest, PossibleRows } from '../erasure/contract.ts';
import type { InventoryTable } from '../erasure/inventory.ts';
import { anyOf, listSql } from '../erasure/mentions.ts';
import { isDerivedTable, isIdentifiedSql } from './coverage.ts';
import { fieldsOf, type LinkGraph, ownSubjects } from './graph.ts';

const comparableSql = (text: string): string => `strip_accents(lower(trim(${text})))`;

const isAddress = (text: string): boolean => text.includes('@');

const mayHoldAddresses = (column: string): boolean => /mail|contato|destinatario/i.test(column);

/** Precedes an e-mail address in the text whose keyed hash an erasure stores. */
const addressPrefix = (cpf: string): string => `address ${cpf} `;

/** The texts by which a later erasure recognises the person's e-mail addresses, once no record has them. */
export const addressKeys = ({ cpf, namesAndEmails = [] }: LakeRequest): string[] =>
  namesAndEmails.filter(isAddress).map((address) => addressPrefix(cpf) + address.trim().toLowerCase());

/** Returns the e-mail addresses in a table that are the person's according to an earlier erasure. */
const erasedAddressesIn = async (
  deps: LakeDeps,
  governed: InventoryTable,
  { cpf, hashes }: { readonly cpf: string; readonly hashes: readonly string[] },
): Promise<string[]> => {
  const columns = fieldsOf(governed).filter(({ name, type }) => type === 'string' && mayHoldAddresses(name));
  if (columns.length === 0 || hashes.length === 0) return [];

  const plan = await planFiles(deps.lake, governed.table);
  const values = columns.map(({ name }) => `lower(trim(${quoteName(name)}))`);
  const found: string[] = [];
  for await (const rows of scanGroups(deps, plan, inGroups(deps, plan.files))) {
    for (const key of deps.lake.erasures?.personIdKeys() ?? []) {
      const { sql, parameters } = personIdSql(
        `${quoteText(addressPrefix(cpf))} || __address`,
        Buffer.from(key, 'hex'),
      );
      const result = await deps.session.connection.runAndReadAll(
        `SELECT DISTINCT __address FROM (SELECT unnest([${values}]) AS __address FROM ${rows})
         WHERE ${sql} IN ${listSql(hashes, 'VARCHAR')}`,
        parameters,
      );
      found.push(...result.getRows().map(([address]) => String(address)));
    }
  }
  return found;
};

const possibleRowsIn = async (
  deps: LakeDeps,
  governed: InventoryTable,
  namesAndEmails: readonly string[],
): Promise<PossibleRows[]> => {
  const [subjects, fields] = [ownSubjects(governed), fieldsOf(governed)];
  const mayNamePerson = (column: string): boolean =>
    governed.policy.personal.has(column.toLowerCase()) || mayBeNameField(column) || mayHoldAddresses(column);
  const columns = fields
    .filter(({ name, type }) => type === 'string' && mayNamePerson(name))
    .map(({ name }) => name)
    .filter((name) => !subjects.some(({ column }) => column === name.toLowerCase()));
  if (columns.length === 0 || namesAndEmails.length === 0) {
    return [];
  }

  const sought = namesAndEmails.map((text) => comparableSql(quoteText(text)));
  const matches = columns.map((column) => {
    // In a row about two people, the payee's CPF does not say whose the payer's name is.
    const owners = subjects.filter(({ own }) => own.includes(column.toLowerCase()));
    const isIdentified = isIdentifiedSql(owners.length > 0 ? owners : subjects, fields);
    return `CASE WHEN ${comparableSql(quoteName(column))} IN (${sought}) THEN NOT ${isIdentified} ELSE false END`;
  });
  const hasAddress = anyOf(
    columns.map((column, at) => `(${matches[at]} AND contains(${quoteName(column)}, '@'))`),
  );

  const plan = await planFiles(deps.lake, governed.table);
  const [rows = 0, withAddress = 0, ...byColumn] = await countRows(deps, plan, [
    anyOf(matches),
    hasAddress,
    ...matches,
  ]);
  const found = { table: governed.name, rows, columns: columns.filter((_, at) => byColumn[at]) };
  return rows > 0 ? [{ ...found, ...(withAddress > 0 && { withAddress }) }] : [];
};

/** Call it after `findUnsearched`, and before any row changes. */
export const findPossibleRows = async (
  deps: LakeDeps,
  graph: LinkGraph,
  tables: readonly InventoryTable[],
  { cpf, namesAndEmails = [] }: LakeRequest,
): Promise<PossibleRows[]> => {
  const hashes = await readNameHashes(deps.pool, await suppressionIdsOf(deps.lake.erasures, cpf));
  const found: PossibleRows[] = [];

  for (const governed of tables) {
    // Until its CPFs are declared, a table cannot tell a row without one from a namesake's.
    const hasOnlyUndeclaredCpfs = governed.hasCpfs && ownSubjects(governed).length === 0;
    if (hasOnlyUndeclaredCpfs || isDerivedTable(graph, governed)) continue;

    const erased = await erasedAddressesIn(deps, governed, { cpf, hashes });
    found.push(...(await possibleRowsIn(deps, governed, [...namesAndEmails, ...erased])));
  }
  return found;
};
