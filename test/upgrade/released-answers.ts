// Records in the `signers` spelling get the answers of release 0.6.0, by its own compiler and engine, except where a
// wrong result was corrected. A correction never lets a new set sign.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Party } from '../../src/mandates/conversion/propose.ts';
import type { Company } from '../../src/mandates/model/schema.ts';
import type { QuorumInput } from '../../src/quorum/contract.ts';
import { cpfOf, now } from '../mandates/records.ts';
import { acts, signersCase } from '../mandates/signers-records.ts';
import { checkout, installRelease, type Version } from './releases.ts';

const records = 2_000;

type Answer = { verdict: string; sets: string[][] };

const openDecider = async (root: string) => {
  const load = (path: string) => import(join(root, 'src', path));
  const { mandateOf } = await load('mandates/model/powers.ts');
  const { caseOf, caseFor } = await load('mandates/model/quorum-case.ts');
  const { decideUnhashed } = await load('quorum/quorum.ts');

  return ({ own, holdings }: Party, holds: boolean | null): Answer[] => {
    const input: QuorumInput = caseOf(mandateOf(own, holdings), now, (id: string) => id);
    const facts = input.facts?.map((fact) => (fact.id.includes('conselho') ? { ...fact, holds } : fact));
    return acts.map((act) => {
      const { verdict, coalitions } = decideUnhashed({ ...caseFor(input, act), facts, limit: 1_000 });
      return { verdict, sets: verdict === 'quorum' ? coalitions.minimal : [] };
    });
  };
};

const alsoIs: Record<string, string> = {
  issue_credit_note: 'sign_credit_contract',
  encumber_real_estate: 'sign_guarantee',
};
const attorneys = [...'PQRS'].map(cpfOf);

/** Names the correction that can explain why these sets no longer sign an act, by the record's wording alone. */
const correctionFor = (
  { people = [], rules = [], instruments = [] }: Company,
  { power, amountCents }: QuorumInput['act'],
  lost: string[][],
): string | undefined => {
  const isLarge = (amountCents ?? 0) > 10_000;
  const isExcepted = rules.some((rule) =>
    [rule.exceptPowers, rule.with?.['excecoes']]
      .flat()
      .some((act) => act && [power, alsoIs[power]].includes(String(act))),
  );
  const grantors = people.filter(({ cpf = '' }) =>
    instruments.some(({ grantedBy }) => grantedBy?.includes(cpf)),
  );
  const isOfAttorneys =
    lost.length > 0 && lost.every((set) => set.some((person) => attorneys.includes(person)));

  if (isOfAttorneys && isLarge && grantors.some(({ upTo }) => upTo)) return "a grantor's ceiling";
  if (isExcepted && isLarge && rules.some(({ above, prevails }) => above && prevails))
    return 'a prevailing ceiling';
  if (isOfAttorneys && isExcepted && grantors.length > 0) return "a grantor's excepted act";

  const countsPartners = JSON.stringify(rules).includes('"sócio":"all"');
  return countsPartners && people.some(({ role }) => role === 'sócia-administradora')
    ? 'a managing partner'
    : undefined;
};

const missingFrom = ({ sets }: Answer, other: Answer): string[][] =>
  sets.filter((set) => !other.sets.some((known) => known.every((person) => set.includes(person))));

export const compareReleasedAnswers = async (version: Version): Promise<void> => {
  const [released, current] = [await openDecider(installRelease(version)), await openDecider(checkout)];
  const corrected: Record<string, number> = {};
  const wrong: string[] = [];

  for (let seed = 0; seed < records; seed++) {
    const { record, party } = signersCase(seed);
    const approval = [true, true, null, false][seed % 4];
    const [before, after] = [released(party, approval), current(party, approval)];

    for (const [index, act] of acts.entries()) {
      const [old, next] = [before[index], after[index]];
      if (isDeepStrictEqual(old, next)) continue;

      const correction =
        missingFrom(next, old).length === 0 && correctionFor(record, act, missingFrom(old, next));
      if (correction) corrected[correction] = (corrected[correction] ?? 0) + 1;
      else wrong.push(`seed ${seed}, ${act.power}, ${act.amountCents}: ${JSON.stringify([old, next])}`);
    }
  }

  console.log(
    `answers of ${version}: ${records * acts.length} decisions on ${records} records; corrected:`,
    corrected,
  );
  assert.deepEqual(wrong.slice(0, 10), []);
  assert.equal(Object.keys(corrected).length, 4, 'the records must reach every correction');
};
