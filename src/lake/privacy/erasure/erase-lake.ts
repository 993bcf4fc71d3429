import { nameIdentity, nameKey, namesPlace, readNameTest } from '../../../platform/privacy/erased-names.ts';
import { readHolds } from '../../../platform/privacy/holds.ts';
import {
  forgetOpenCodes,
  type PersonCode,
  rememberCodes,
  storeOpenCodes,
} from '../../../platform/privacy/person-codes.ts';
import {
  type ErasedPerson,
  readErasedPeople,
  readErasureTimes,
  rememberRecords,
  suppressionIdsOf,
} from '../../../platform/privacy/suppressions.ts';
import { loadTable } from '../../iceberg/tables.ts';
import { surveyTables, type UnreadableTable } from '../../iceberg/unreadable.ts';
import { isOrderList } from '../../layouts/order-list.ts';
import { descriptionOf } from '../../policies/decide.ts';
import { builtInTables } from '../../policies/policies.ts';
import { findHeldPseudonyms } from '../holds/held-pseudonyms.ts';
import { findUnsearched } from '../links/coverage.ts';
import { type LinkGraph, linkGraph, ownSubjects } from '../links/graph.ts';
import { resolveHeldCodes } from '../links/held-codes.ts';
import { findSharedCodes, type RowSearch, searchByCodes, silversOf } from '../links/linked-rows.ts';
import { markPolicyFileTables } from '../links/policy-file.ts';
import { addressKeys, findPossibleRows } from '../links/possible-rows.ts';
import { resolveCodes } from '../links/resolve.ts';
import { withLinkedPeriods } from '../links/retained-codes.ts';
import type { Route } from '../links/retention-routes.ts';
import { noteErasureLinks } from '../links/screened-links.ts';
import { type AwaitedTables, findAwaitedTables } from '../links/unreadable-links.ts';
import { findCautions } from './cautions.ts';
import type { LakeDeps, LakeErasure, LakeRemainder, LakeRequest } from './contract.ts';
import { withoutOthersRows } from './doubtful-rows.ts';
import { findInDropped } from './dropped.ts';
import { isKeptOnGround } from './erase-table.ts';
import { type InventoryTable, readLakeInventory } from './inventory.ts';
import { registerWithoutParties } from './parties-sql.ts';
import { findPersonIds } from './person-ids.ts';
import { doubtsAbout } from './several-people.ts';
import type { Doubt, Subject } from './subjects.ts';
import { visitTable } from './visit.ts';
import type { Done, Walk, WalkRequest } from './walk.ts';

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

const awaitedDoubts = (keeper: string | undefined): Doubt[] =>
  keeper === undefined
    ? []
    : [
        {
          why: `they may have to stay with rows of ${keeper}, which cannot be read; repair it`,
          rowsSql: () => 'true',
        },
      ];

/**
 * Looks up, before any row changes, which of the person's rows other tables' periods keep, and which rows cannot be
 * decided. A joint loan counts too.
 */
const readDeclared = async (
  deps: LakeDeps,
  graph: LinkGraph,
  request: LakeRequest,
  awaited: AwaitedTables,
): Promise<Walk['declared']> => {
  const { at, codes = [] } = request;
  const codesOn = ({ target }: Route): string[] =>
    codes.filter((each) => each.target === target && each.ownership !== 'reassigned').map(({ code }) => code);

  const declared = new Map<string, Subject[]>();
  for (const [table, governed] of graph.tables) {
    const subjects = ownSubjects(governed).map((subject) => ({
      ...subject,
      doubts: [...awaitedDoubts(awaited.get(table)?.keeper), ...doubtsAbout(governed, subject, request)],
    }));
    declared.set(table, await withLinkedPeriods({ deps, graph, at }, { table, subjects }, codesOn));
  }
  return declared;
};

/** Lists the tables that cannot be read, and those whose rows only such a table could attribute to the person. */
const unreadableOf = (
  unreadable: readonly UnreadableTable[],
  awaited: AwaitedTables,
): Pick<LakeErasure, 'unreadable'> => {
  const linked = [...awaited].flatMap(([table, { owner }]) =>
    owner === undefined ? [] : [{ table, problem: `its link leads to ${owner}, which cannot be read` }],
  );
  const all = [...unreadable.map(({ name, problem }) => ({ table: name, problem })), ...linked];
  return all.length > 0 ? { unreadable: all } : {};
};

/** Visits every table, each after its sources. */
const walkTables = async (
  start: Omit<Walk, 'visit' | 'visited' | 'versions' | 'codeSearchIn'>,
  inventory: readonly InventoryTable[],
): Promise<Walk> => {
  const unvisited = new Map(inventory.map((each) => [each.name, each]));
  const visited = new Map<string, Done>();
  const visit = async (name: string): Promise<Done | undefined> => {
    const governed = unvisited.get(name);
    if (!governed) return visited.get(name);

    unvisited.delete(name);
    const { finished, dryRun } = start.request;
    const done = finished?.get(name) ?? (await visitTable(walk, governed));
    if (!dryRun && (done.files > 0 || done.isExpiring)) finished?.set(name, done);
    visited.set(name, done);
    return done;
  };

  // Cache each search per table snapshot. A search identifies stored API responses by a hash of their content, so it
  // stops matching once the erasure has edited them.
  const searches = new Map<string, RowSearch>();
  const codeSearchIn = async (name: string): Promise<RowSearch> => {
    const governed = start.tables.get(name);
    if (!governed || start.targets.size === 0) return () => 'false';

    const table = await loadTable(start.deps.lake, name);
    const key = `${name} ${table.metadata['current-snapshot-id']}`;
    const search =
      searches.get(key) ?? (await searchByCodes(start.deps, start, { ...governed, table }, start.request));
    searches.set(key, search);
    return search;
  };

  const walk: Walk = { ...start, visit, visited, codeSearchIn, versions: new Map() };
  for (const { name } of inventory) await visit(name);
  return walk;
};

/**
 * Stores the person's codes, such as customer numbers, before any row changes. If the erasure is killed, the retry then
 * knows the codes even though the rows that mapped them to the CPF are gone.
 */
const storeCodes = async (
  { pool }: LakeDeps,
  { targets }: LinkGraph,
  { suppressions }: ErasedPerson,
  codes: readonly PersonCode[],
): Promise<void> => {
  for (const suppression of suppressions) await rememberCodes(pool, suppression, codes);

  const linked = codes.filter(({ target, ownership }) => ownership === 'own' && targets.has(target));
  await storeOpenCodes(
    pool,
    linked.map(({ target, code }) => ({ owner: suppressions[0].id, target, code })),
  );
};

/** The texts by which later erasures and loads recognise the person's names and CPF in the free text of JSON documents. */
const nameKeys = ({ cpf, codes = [], aliases = [], ownNames = [] }: LakeRequest): string[] => {
  const names = [...aliases, ...ownNames].map(nameKey);
  const ownCodes = codes.filter(({ ownership }) => ownership === 'own');
  return [
    ...names.map((name) => nameIdentity(cpf, name)),
    ...ownCodes.flatMap(({ code }) => [cpf, ...names].map((name) => nameIdentity(code, name))),
  ];
};

/**
 * Deletes the plain-text codes (such as customer numbers) that were saved for this erasure, and keeps their hashes.
 * Does nothing while a bronze table has API responses left to erase, because finding those needs the plain text.
 */
const closeCodes = async ({ deps, request, visited }: Walk): Promise<void> => {
  const isInBronze = [...visited].some(
    ([name, { left }]) => name.startsWith('bronze.') && !left.every(isKeptOnGround),
  );
  if (request.dryRun || request.keepsSnapshots || isInBronze) return;

  await forgetOpenCodes(
    deps.pool,
    request.suppressionIds ?? (await suppressionIdsOf(deps.lake.erasures, request.cpf)),
  );
};

/**
 * Erases a person from the tables that have erasure settings, and from their history, quarantine, change,
 * bronze and SQL model tables. Searches all other tables, dropped ones too, for the CPF. Safe to repeat.
 * @param given if it has no `codes`, they are resolved here
 */
export const eraseFromLake = async (
  deps: LakeDeps,
  given: WalkRequest,
  knownTables?: readonly InventoryTable[],
): Promise<LakeErasure> => {
  const inventory = knownTables ?? (await readLakeInventory(deps));
  const graph = linkGraph(deps.policies, inventory);
  const orderLists = inventory.filter(({ table }) => isOrderList(table.metadata.properties));
  const exported = ['gold.envelopes', ...orderLists.map(({ name }) => name)];
  const builtIn = new Set([...(await builtInTables()), ...exported]);
  const banksTables = inventory.filter(({ name }) => !builtIn.has(name));

  const codes = given.codes ?? (await resolveCodes(deps, graph, given.cpf, given.suppressionIds));
  // A replay after a restore sees only the holds of the erasure's own time.
  const holdIds = Object.values(given.heldKeys ?? {});
  const holds =
    holdIds.length > 0 ? (await readHolds(deps.pool)).filter(({ id }) => holdIds.includes(id)) : [];
  const erasable = banksTables.filter((each) => ownSubjects(each).length > 0).map(({ table }) => table);
  const request = {
    ...given,
    codes,
    heldPseudonyms: await findHeldPseudonyms(deps, holds, erasable),
    heldCodes: await resolveHeldCodes(deps, graph, given, { isPartial: true }),
  };
  const { unsearched, codeRows } = await findUnsearched(deps, graph, banksTables, request);
  const possibleRows = await findPossibleRows(deps, graph, banksTables, request);
  const { unreadable } = await surveyTables(deps.lake);
  const awaited = await findAwaitedTables(deps, graph, unreadable);
  const sharedCodes = await findSharedCodes(deps, graph, request);

  const people = await readErasedPeople(deps.lake.erasures);
  const person = request.dryRun ? undefined : people.find(request.cpf);
  const erasedAtIn = await readErasureTimes(deps.lake.erasures, request.cpf);
  if (!request.dryRun && !request.keepsSnapshots) await markPolicyFileTables(deps, banksTables);
  const isRemembered = await readNameTest(deps.pool, people.keys);
  const doubtful = withoutOthersRows({ possibleRows, codeRows }, request, isRemembered);
  if (person) {
    await storeCodes(deps, graph, person, codes);

    const hasSubjects = banksTables.some((table) => ownSubjects(table).length > 0);
    const keys = [...(hasSubjects ? nameKeys(request) : []), ...addressKeys(request), ...doubtful.keys];
    await rememberRecords(deps.pool, person, namesPlace, [
      { treatment: 'anonymise', identities: [], keys, isVersion: true },
    ]);
  }
  if (!request.dryRun) await noteErasureLinks(deps.pool, graph, people, person);

  const isNameOf = await readNameTest(deps.pool, people.keys);
  registerWithoutParties(deps.session.connection, isNameOf);
  const declared = await readDeclared(deps, graph, request, awaited);
  const walk = await walkTables(
    { ...graph, deps, request, declared, builtIn, person, erasedAtIn, isNameOf },
    inventory,
  );
  await closeCodes(walk);

  const { remaining, unlinked, ...outcome } = await summarise(walk);
  const shared = sharedCodes.map(
    ({ table, column, rows }): LakeRemainder => ({
      table,
      rows,
      columns: [column],
      ground: 'shared',
      until: null,
      ref: null,
    }),
  );
  const descriptions = banksTables.flatMap((governed) => {
    const about = descriptionOf(deps.policies, governed);
    const isListed = [...outcome.erased, ...remaining, ...shared].some(
      ({ table }) => table === governed.name,
    );
    return about && isListed ? [[governed.name, about] as const] : [];
  });

  return {
    ...outcome,
    ...findCautions(graph, { ...outcome, remaining }),
    ...(descriptions.length > 0 && { descriptions: Object.fromEntries(descriptions) }),
    remaining: [...remaining.filter((each) => !isKeptOnGround(each)), ...shared],
    kept: remaining.flatMap(({ table, rows, keptOn, derivedFrom }) =>
      keptOn ? [{ table, rows, ground: keptOn, ...(derivedFrom && { derivedFrom }) }] : [],
    ),
    exported,
    unlinked: [...new Set([...unlinked, ...unsearched.map(({ table }) => table)])],
    unsearched,
    ...unreadableOf(unreadable, awaited),
    sharedCodes,
    ...doubtful.rows,
  };
};

/**
 * Combines the results of all visited tables. Also searches for the person's pseudonymous ids, and in dropped tables.
 */
const summarise = async (
  walk: Walk,
): Promise<Pick<LakeErasure, 'erased' | 'remaining' | 'expiring' | 'inSnapshots' | 'unlinked'>> => {
  const { deps, request, tables, visited, builtIn } = walk;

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
  return { erased, remaining, expiring, inSnapshots, unlinked };
};
