import { readErasedPeople, readErasureTimes } from '../../platform/privacy/suppressions.ts';
import { isOrderList } from '../policies/order-list.ts';
import { builtInTables } from '../policies/policies.ts';
import type { LakeDeps, LakeErasure, LakeRemainder, LakeRequest } from './contract.ts';
import { findInDropped } from './dropped.ts';
import { type InventoryTable, readLakeInventory } from './inventory.ts';
import { findPersonIds } from './person-ids.ts';
import { visitTable } from './visit.ts';
import { type Done, silversOf, type Walk } from './walk.ts';

/**
 * For a bronze table that still holds the CPF after an erasure, returns the silver tables built from it that
 * may contain the person's other fields without the CPF.
 */
const silversWithoutCpf = async (walk: Walk, bronze: string): Promise<LakeRemainder[]> => {
  const found: LakeRemainder[] = [];
  for (const { name } of silversOf(walk, bronze)) {
    const done = await walk.visit(name);
    if (done?.subjects.length === 0 && done.left.length === 0)
      found.push({ table: name, ground: 'source', ref: bronze, rows: 0, columns: [], until: null });
  }
  return found;
};

/**
 * Erases a person from the tables that have erasure settings, and from their history, quarantine, change,
 * bronze and SQL model tables. Searches all other tables, dropped ones too, for the CPF. Safe to repeat.
 */
export const eraseFromLake = async (
  deps: LakeDeps,
  request: LakeRequest,
  inventory?: readonly InventoryTable[],
): Promise<LakeErasure> => {
  const tables = new Map((inventory ?? (await readLakeInventory(deps))).map((each) => [each.name, each]));
  const person = request.dryRun ? undefined : (await readErasedPeople(deps.lake.erasures)).find(request.cpf);
  const erasedAtIn = await readErasureTimes(deps.lake.erasures, request.cpf);
  const orderLists = tables.values().filter(({ table }) => isOrderList(table.metadata.properties));
  const exported = ['gold.envelopes', ...orderLists.map(({ name }) => name)];
  const builtIn = new Set([...(await builtInTables()), ...exported]);

  const unvisited = new Set(tables.keys());
  const visited = new Map<string, Done>();
  const visit = async (name: string): Promise<Done | undefined> => {
    const governed = tables.get(name);
    if (governed && unvisited.delete(name)) visited.set(name, await visitTable(walk, governed));
    return visited.get(name);
  };
  const walk: Walk = {
    deps,
    request,
    visit,
    tables,
    visited,
    builtIn,
    person,
    erasedAtIn,
    versions: new Map(),
  };
  for (const name of tables.keys()) await visit(name);

  const namesWhere = (matches: (done: Done) => boolean): string[] =>
    [...visited].flatMap(([name, done]) => (matches(done) ? [name] : []));
  const erased = [...visited].flatMap(([table, { columns, rows, files }]) =>
    files > 0 ? [{ table, columns, rows, files }] : [],
  );
  const expiring = namesWhere((done) => done.isExpiring);
  const inSnapshots = namesWhere((done) => done.isInSnapshots);
  const unlinked = namesWhere((done) => done.isUnlinked);

  const remaining = [...visited.values()].flatMap((done) => done.remaining);
  for (const [name, done] of visited)
    if (done.left.length > 0 && name.startsWith('bronze.'))
      remaining.push(...(await silversWithoutCpf(walk, name)));

  for (const [table, governed] of tables) {
    if (builtIn.has(table)) continue;
    const { rows, pins, isInSnapshots } = await findPersonIds(deps, governed, request);
    const remainder = { table, columns: [], until: null };
    if (rows > 0) remaining.push({ ...remainder, rows, ground: 'scored', ref: null });
    for (const pin of pins) remaining.push({ ...remainder, ...pin, ground: 'pinned' });
    if (isInSnapshots && !inSnapshots.includes(table)) inSnapshots.push(table);
  }

  for (const each of await findInDropped(deps, request.cpf))
    remaining.push({ ...each, ground: 'dropped', ref: null });
  return { erased, remaining, expiring, inSnapshots, exported, unlinked };
};
