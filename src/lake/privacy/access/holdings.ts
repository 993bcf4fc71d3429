/** Lists the lake tables that have a person, for their access answer. */

import type { PersonalColumn } from '../../iceberg/governance.ts';
import { descriptionOf } from '../../policies/decide.ts';
import { statedProcessing } from '../../policies/table-policy.ts';
import type { LakeDeps, LakeErasure, LakeRequest } from '../erasure/contract.ts';
import { eraseFromLake } from '../erasure/erase-lake.ts';
import { readLakeInventory } from '../erasure/inventory.ts';
import type { SoughtPerson } from '../erasure/matching.ts';
import { fieldsOf, isCopyTable, linkGraph, ownSubjects } from '../links/graph.ts';
import { resolveCodes } from '../links/resolve.ts';
import { retainingTables, routesOfTable } from '../links/retention-routes.ts';
import { openOwnRows } from './own-rows.ts';
import { sourceGroundsOf } from './source-grounds.ts';

/**
 * A lake table that contains a person's data. `records`: the rows whose declared CPF or code identifies the
 * person, reduced to the columns that hold that person's data.
 */
export type LakeHolding = {
  readonly table: string;
  readonly about: string | null;
  /** Whether the table holds raw copies of another table's records, as a quarantine or bronze table does. */
  readonly isInternalCopy: boolean;
  readonly columns: readonly string[];
  readonly rows: number;
  readonly records: readonly Record<string, unknown>[];
  /** The columns of a decimal type, whose values in `records` are padded with zeros. */
  readonly decimalColumns: readonly string[];
  /** The table's personal columns, by their names in lower case, and the purposes for which they may be read. */
  readonly personal: Readonly<Record<string, PersonalColumn>>;
  readonly purposes: readonly string[];
  readonly stated: ReturnType<typeof statedProcessing>;
  /** The tables whose `linked` retention periods keep its rows, if there are any. */
  readonly keptWith?: readonly string[];
  /** The table lacks the CPF: it was built from the person's rows, or has their pseudonym. */
  readonly isIndirect: boolean;
  /** See `OwnRows`. */
  readonly withheldColumns?: readonly string[];
  readonly unattributedColumns?: readonly string[];
  /** For a derived table that declares no legal ground: those of its sources. */
  readonly sourceGrounds?: readonly string[];
};

const indirectGrounds: readonly unknown[] = ['rebuild', 'source', 'scored'];
const inheritedGrounds: readonly unknown[] = ['retention', 'legal_hold', 'kept', 'undeclared'];

const lacksCpf = ({
  ground,
  rows,
  columns,
}: {
  ground?: string;
  rows: number;
  columns: readonly string[];
}): boolean =>
  indirectGrounds.includes(ground)
    ? rows === 0 || columns.length === 0
    : inheritedGrounds.includes(ground) && rows === 0;

/**
 * Finds the tables with a person's data by dry-running an erasure. Also reports the rows that could not be searched.
 */
export const searchLake = async (
  deps: LakeDeps,
  person: SoughtPerson & Pick<LakeRequest, 'personIds' | 'namesAndEmails'>,
): Promise<
  Pick<LakeErasure, 'unsearched' | 'unreadable' | 'sharedCodes' | 'possibleRows' | 'codeRows'> & {
    holdings: LakeHolding[];
  }
> => {
  const inventory = await readLakeInventory(deps);
  const graph = linkGraph(deps.policies, inventory);
  const codes = person.codes ?? (await resolveCodes(deps, graph, person.cpf));
  const request = { ...person, codes, at: deps.lake.clock(), heldAreas: [], dryRun: true as const };
  const {
    erased,
    remaining,
    kept,
    expiring,
    inSnapshots,
    unsearched,
    unreadable,
    sharedCodes,
    possibleRows,
    codeRows,
  } = await eraseFromLake(deps, request, inventory);

  const staying = remaining.filter(({ ground }) => !['dropped', 'shared'].includes(ground));
  const found = Map.groupBy(
    [...erased, ...staying, ...kept.map(({ table, rows }) => ({ table, rows, columns: [], ground: 'kept' }))],
    ({ table }) => table,
  );
  const ownRowsOf = openOwnRows(deps, graph, request);
  const holdings: LakeHolding[] = [];
  for (const governed of inventory) {
    const parts = found.get(governed.name) ?? [];
    if (parts.length === 0 && ![...expiring, ...inSnapshots].includes(governed.name)) continue;

    const keptWith = retainingTables(routesOfTable(graph, governed));
    const sourceGrounds = sourceGroundsOf(graph, governed);
    const { records, withheldColumns, unattributedColumns } = await ownRowsOf(governed);
    holdings.push({
      table: governed.name,
      columns: [...new Set(parts.flatMap(({ columns }) => columns))],
      rows: parts.reduce((sum, part) => sum + ('ref' in part && part.ref ? 0 : part.rows), 0),
      records,
      ...(withheldColumns.length > 0 && { withheldColumns }),
      ...(unattributedColumns.length > 0 && { unattributedColumns }),
      ...(sourceGrounds.length > 0 && { sourceGrounds }),
      decimalColumns: fieldsOf(governed).flatMap(({ name, type }) =>
        String(type).startsWith('decimal') ? [name] : [],
      ),
      about: descriptionOf(deps.policies, governed),
      isInternalCopy: isCopyTable(governed) && ownSubjects(governed).length === 0,
      personal: Object.fromEntries(governed.policy.personal),
      purposes: governed.policy.purposes.map((purpose) => deps.policies.purposes[purpose] ?? purpose),
      stated: statedProcessing(deps.policies, governed.name, governed.policy),
      ...(keptWith.length > 0 && { keptWith }),
      isIndirect: parts.length > 0 && parts.every(lacksCpf),
    });
  }
  const dropped = remaining.filter(({ ground }) => ground === 'dropped');
  holdings.push(
    ...dropped.map(({ table, columns, rows }) => ({
      table,
      columns,
      rows,
      records: [],
      decimalColumns: [],
      about: null,
      isInternalCopy: false,
      personal: {},
      purposes: [],
      stated: { purposes: [], source: '' },
      isIndirect: false,
    })),
  );
  return { holdings, unsearched, unreadable, sharedCodes, possibleRows, codeRows };
};
