import type { Db } from '../../platform/postgres/pool.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { replayCase } from '../../quorum/quorum.ts';
import { type ActKind, actsOf, mergeAmountRanges, openBudget, withAllFacts } from '../analysis/acts.ts';
import { smallestWith } from '../analysis/impact.ts';
import { actText } from '../commands/text.ts';
import { recordsOf } from '../file/write.ts';
import { keysUsed } from '../model/check.ts';
import type { Versioned } from '../model/holdings.ts';
import { mandateOf } from '../model/powers.ts';
import { caseFor, caseOf, openIds } from '../model/quorum-case.ts';
import { type ImpliedAct, impliedActsOf } from '../model/reading/implied-acts.ts';
import { withBuiltIn } from '../model/reference-data.ts';
import type { Company } from '../model/schema.ts';
import { readHoldings, readOwnOrHeadOffice, readStoredCatalog, readVersionAt } from '../store/records.ts';
import type { InstalledRelease } from './installed-release.ts';

/** The combinations of signers, by name, that an upgrade adds and removes. `ifApproved`: once approvals are on record. */
type Difference = { ifApproved: boolean; gained: string[][]; lost: string[][] };

export type ChangedPowers = {
  cnpj: string;
  name: string;
  /** Those who can sign a new kind of act, or need fewer co-signers. */
  gains: string[];
  loses: string[];
  acts: (Omit<ActKind, 'power'> & Difference & { powers: string[] })[];
  /** False if the company is too large to compare every act, or to list every combination. */
  isWhole: boolean;
};

const budgetMs = 60_000;
const maxListed = 20;

/** Divides the acts of any power so that both inputs treat those of one kind alike. An act can imply others. */
const kindsOfActs = (inputs: readonly QuorumInput[]) => {
  const forAll = <Scoped extends object>(scoped: Scoped): Scoped =>
    JSON.parse(JSON.stringify(scoped), (key, value) => {
      if (key === 'power') return '*';
      return key === 'powers' || key === 'exceptPowers' ? undefined : value;
    });
  return [...actsOf(inputs.map(forAll))];
};

/** Joins the powers whose signers change in the same way. */
const byPowers = (rows: (ActKind & Difference)[]): ChangedPowers['acts'] =>
  [...Map.groupBy(rows, ({ power, ...rest }) => JSON.stringify(rest)).values()].map((same) => {
    const { power: _, ...first } = same[0] as ActKind & Difference;
    return { powers: same.flatMap(({ power }) => power ?? []), ...first };
  });

type Compared = {
  own: Versioned;
  holdings: Map<string, Versioned>;
  powers: string[];
  implied: ImpliedAct[];
  at: string;
};

const compare = (
  installed: InstalledRelease,
  { own, holdings, powers, implied, at }: Compared,
): ChangedPowers => {
  const idOf = openIds();
  const mandate = mandateOf(own, holdings, implied);
  const [before, after] = [installed.read({ own, holdings, at, idOf }), caseOf(mandate, at, idOf)];
  const names = new Map(mandate.representatives.map(({ document, name }) => [idOf(document), name]));
  const nameOf = (id: string): string => names.get(id) ?? id;

  const [gains, loses] = [new Set<string>(), new Set<string>()];
  const rows: { kind: ActKind; outcome: Difference }[] = [];
  const budget = openBudget(budgetMs);
  const kinds = kindsOfActs([before.whole, after]);
  const seen = new Set<string>();
  let isWhole = true;

  for (const ifApproved of after.facts?.length ? [false, true] : [false])
    for (const power of powers)
      for (const { kind, act } of kinds) {
        if (!budget.hasTime()) break;

        const cases = [before.forAct({ ...act, power }), caseFor(after, { ...act, power })];
        const replayed = replayCase(
          ...(cases.map((input) => (ifApproved ? withAllFacts(input) : input)) as [QuorumInput, QuorumInput]),
        );
        const key = JSON.stringify([power, kind, replayed?.gained, replayed?.lost]);
        if (!replayed || seen.has(key)) continue;
        seen.add(key);

        const [sizeBefore, sizeAfter] = [smallestWith(replayed.before), smallestWith(replayed.after)];
        for (const id of replayed.gained.flat()) if (sizeAfter(id) < sizeBefore(id)) gains.add(id);
        for (const id of replayed.lost.flat()) if (sizeAfter(id) > sizeBefore(id)) loses.add(id);

        const [gained = [], lost = []] = [replayed.gained, replayed.lost].map((sets) =>
          sets.slice(0, maxListed).map((set) => set.map(nameOf).sort()),
        );
        isWhole &&= replayed.isWhole && Math.max(replayed.gained.length, replayed.lost.length) <= maxListed;
        if (gained.length + lost.length > 0)
          rows.push({ kind: { ...kind, power }, outcome: { ifApproved, gained, lost } });
      }

  return {
    cnpj: own.content.cnpj,
    name: own.content.name,
    gains: [...gains].map(nameOf).sort(),
    loses: [...loses].map(nameOf).sort(),
    acts: byPowers(mergeAmountRanges(rows)),
    isWhole: isWhole && !budget.isSpent(),
  };
};

/** Yields each stored company for which this release finds other signers today than the installed one. It stores nothing. */
export async function* changedPowers(
  db: Db,
  installed: InstalledRelease,
  signal: AbortSignal,
): AsyncGenerator<ChangedPowers> {
  const now = new Date();
  const catalog = withBuiltIn(await readStoredCatalog(db));
  const [powers, implied] = [catalog.powers.map(({ key }) => key), impliedActsOf(catalog.powers)];
  const read = (cnpj: string) => readVersionAt(db, cnpj, null);

  for await (const text of recordsOf(db, 'companies', { before: now })) {
    signal.throwIfAborted();
    const content: Company = JSON.parse(text);
    const own = await readOwnOrHeadOffice(content.cnpj, async (cnpj) =>
      cnpj === content.cnpj ? { content, version: 1 } : read(cnpj),
    );
    if (!own || own.content.active === false) continue;

    const named = keysUsed(content).flatMap(({ kind, key }) => (kind === 'powers' ? [key] : []));
    const holdings = await readHoldings(own, read);
    const changed = compare(installed, {
      own,
      holdings,
      powers: [...new Set([...powers, ...named])],
      implied,
      at: now.toISOString(),
    });
    if (changed.acts.length > 0 || !changed.isWhole) yield changed;
  }
}

export const changedPowersText = ({ cnpj, name, gains, loses, acts, isWhole }: ChangedPowers): string =>
  [
    `${name} (${cnpj})`,
    ...(gains.length > 0 ? [`  gain signing power: ${gains.join(', ')}`] : []),
    ...(loses.length > 0 ? [`  lose signing power: ${loses.join(', ')}`] : []),
    ...acts.flatMap(({ powers, ifApproved, gained, lost, ...kind }) => [
      `  ${actText({ ...kind, power: null }, powers.join(', '))}${ifApproved ? ', once approved' : ''}:`,
      ...gained.map((set) => `    can sign: ${set.join(' + ')}`),
      ...lost.map((set) => `    can no longer sign: ${set.join(' + ')}`),
    ]),
    ...(isWhole ? [] : ['  (too large to list in full)']),
  ].join('\n');
