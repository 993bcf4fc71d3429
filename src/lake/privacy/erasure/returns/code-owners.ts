/** Recognises erased people's codes, such as customer numbers, in data that is being written to the lake. */

import { openOnce } from '../../../../platform/concurrency.ts';
import { type ErasedCodes, readErasedCodes } from '../../../../platform/privacy/person-codes.ts';
import type { Screening } from '../../../../platform/privacy/screening.ts';
import type { ErasedPeople, ErasedPerson, Suppression } from '../../../../platform/privacy/suppressions.ts';
import { unknownCpf } from '../../../../shared/cpf-mentions.ts';
import type { Lake } from '../../../iceberg/table.ts';
import { queryPlans, withSearchDeps } from '../../../scan-groups.ts';
import { fieldsOf, type LinkGraph, ownersOf, readLinkGraph } from '../../links/graph.ts';
import { planPresent, targetCodeSql } from '../../links/scans.ts';
import { codeOf, hasValueSql, isAmongSql, subjectValueSql } from '../matching.ts';
import { findField, isNumeric, parseTarget } from '../subjects.ts';
import { type Holder, type People, peopleAt } from './identity.ts';

export type CodeOwners = People & {
  /**
   * Returns the hash buckets (see `codeBucket`) of erased people's codes in a target column, such as
   * `core.clientes.cod_cliente`. A code in any other bucket needs no look-up.
   */
  readonly bucketsOf: (target: string) => Promise<ReadonlySet<number>>;
  /**
   * Returns the subset of `codes` that still belong to erased people. Call it before `ownerOf`, which
   * reads its cached results.
   */
  readonly lookUp: (target: string, codes: Iterable<string>) => Promise<string[]>;
  /**
   * Records the codes that an erased person's new row introduces. For example, a new contract's number then identifies
   * the contract's payments as that person's.
   */
  readonly learn: (
    table: string,
    holder: Omit<Holder, 'identities'>,
    cell: (column: string) => string | null | undefined,
  ) => Promise<void>;
};

/**
 * Finds the current rows that have one of `codes` in the column `target`, such as `core.clientes.cod_cliente`. For each
 * row, `named` lists the erased people whom the row identifies, if any.
 */
const presentOwners = async (
  lake: Lake,
  graph: LinkGraph,
  people: CodeOwners,
  target: string,
  codes: readonly string[],
) => {
  const plans = await planPresent(lake, graph, target);
  const found: { code: string; named: ErasedPerson[] }[] = [];

  for (const owner of ownersOf(graph, target)) {
    const rows = await withSearchDeps(lake, (deps) =>
      queryPlans<{ __code: string; __owner: string }>(
        deps,
        plans,
        (relation, fields) =>
          `SELECT DISTINCT ${targetCodeSql(target, fields)} AS __code, ${subjectValueSql(owner, fields)} AS __owner
         FROM ${relation} WHERE ${isAmongSql('__code', codes)} AND ${hasValueSql('__owner')}`,
      ),
    );
    if (owner.target)
      await people.lookUp(
        owner.target,
        rows.map((row) => row.__owner),
      );
    for (const row of rows) found.push({ code: row.__code, named: peopleAt(people, owner, row.__owner) });
  }
  return Map.groupBy(found, ({ code }) => code);
};

const openCodeOwners = (
  lake: Lake,
  erasures: NonNullable<Lake['erasures']>,
  screening: Screening,
  { ids, namedIn, isNameOf }: ErasedPeople,
): CodeOwners => {
  const readGraph = openOnce(async () => readLinkGraph({ lake, policies: await erasures.policies() }));
  const stored = new Map<string, ErasedCodes>();
  const storedIn = async (target: string): Promise<ErasedCodes> => {
    const codes = stored.get(target) ?? (await readErasedCodes(erasures, target, ids));
    stored.set(target, codes);
    return codes;
  };

  const owners = new Map<string, ErasedPerson | undefined>();
  const ownerOf: People['ownerOf'] = (target, code) => owners.get(`${target} ${code}`);

  const lookUp: CodeOwners['lookUp'] = async (target, codes) => {
    const { find } = await storedIn(target);
    const erased = [...new Set(codes)].filter((code) => find(code).length > 0);
    const unchecked = erased.filter((code) => !owners.has(`${target} ${code}`));
    // Cache the codes before the look-up, so that the recursion ends even if a policy file's links form a cycle.
    for (const code of unchecked) owners.set(`${target} ${code}`, undefined);

    const present =
      unchecked.length > 0
        ? await presentOwners(lake, await readGraph(), people, target, unchecked)
        : undefined;
    for (const code of unchecked) {
      const hasOtherOwner = ({ id }: Suppression): boolean =>
        (present?.get(code) ?? []).some(
          ({ named }) => !named.flatMap((person) => person.suppressions).some((each) => each.id === id),
        );
      const own = find(code).filter(({ ownership }) => ownership === 'own');
      for (const ended of own.filter(hasOtherOwner))
        screening.noteCode(ended, { target, code, ownership: 'reassigned' });

      const [newest, ...older] = own.filter((each) => !hasOtherOwner(each));
      if (newest) owners.set(`${target} ${code}`, { cpf: unknownCpf, suppressions: [newest, ...older] });
    }
    return erased.filter((code) => ownerOf(target, code));
  };

  const learn: CodeOwners['learn'] = async (table, { person, subjects }, cell) => {
    const graph = await readGraph();
    for (const target of graph.targets) {
      const governed = parseTarget(target).table === table && graph.tables.get(table);
      const field = governed && findField(fieldsOf(governed), parseTarget(target).column);
      if (
        !field ||
        !ownersOf(graph, target).some((owner) => subjects.some(({ column }) => column === owner.column))
      )
        continue;

      const code = codeOf({ isNumeric: isNumeric(field) }, cell(field.name.toLowerCase()) ?? '');
      if (code === '') continue;

      const [newest] = person.suppressions;
      if (newest.isBlocked && (await storedIn(target)).find(code).length === 0)
        screening.noteBlockedCode(newest, target);
      for (const suppression of person.suppressions)
        screening.noteCode(suppression, { target, code, ownership: 'own' });
    }
  };

  const people: CodeOwners = {
    namedIn,
    isNameOf,
    ownerOf,
    lookUp,
    learn,
    bucketsOf: async (target) => (await storedIn(target)).buckets,
  };
  return people;
};

const opened = new WeakMap<ErasedPeople, CodeOwners>();

/** Returns the look-up from codes to erased people. It is cached, so all files and pages of one write share it. */
export const codeOwners = (
  lake: Lake,
  erasures: NonNullable<Lake['erasures']>,
  screening: Screening,
  people: ErasedPeople = screening,
): CodeOwners => {
  const owners = opened.get(people) ?? openCodeOwners(lake, erasures, screening, people);
  opened.set(people, owners);
  return owners;
};
