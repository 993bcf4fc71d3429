// Stored records in the `signers` spelling get the answers of a release, by its own compiler and engine, except where a
// doubt makes signers wait. That never lets a new set sign.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Party } from '../../src/mandates/doubts/open-doubts.ts';
import { doubtsOf } from '../../src/mandates/model/doubts/find-doubts.ts';
import type { QuorumInput } from '../../src/quorum/contract.ts';
import { now } from '../mandates/records.ts';
import { acts, signersCase } from '../mandates/signers-records.ts';
import { checkout, installRelease, type Version } from './releases.ts';

const records = 2_000;

type Answer = { verdict: string; sets: string[][] };

const openDecider = async (root: string, compiler = 'mandateOf') => {
  const load = (path: string) => import(join(root, 'src', path));
  const { [compiler]: mandateOf } = await load('mandates/model/powers.ts');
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

/** The sets of one answer that cannot sign by the other. */
const missingFrom = ({ sets }: Answer, other: Answer): string[][] =>
  sets.filter((set) => !other.sets.some((known) => known.every((person) => set.includes(person))));

export const compareReleasedMandates = async (version: Version): Promise<void> => {
  const [released, current] = [
    await openDecider(installRelease(version)),
    await openDecider(checkout, 'mandateAsWritten'),
  ];
  const withDoubts = await openDecider(checkout);
  const counts = { quorum: 0, other: 0, withoutDoubts: 0 };
  const wrong: string[] = [];

  for (let seed = 0; seed < records; seed++) {
    const { party } = signersCase(seed);
    const approval = [true, true, null, false][seed % 4];
    const [before, after] = [released(party, approval), current(party, approval)];
    const decided = withDoubts(party, approval);
    const hasDoubts = [party.own, ...party.holdings.values()].some((one) => doubtsOf(one).length > 0);
    if (!hasDoubts) {
      assert.deepEqual(decided, after, `seed ${seed}`);
      counts.withoutDoubts += 1;
    }

    for (const [index, act] of acts.entries()) {
      const [old, next] = [before[index], after[index]];
      assert.deepEqual(missingFrom(decided[index], next), [], `seed ${seed}: a doubt lets a new set sign`);

      if (isDeepStrictEqual(old, next)) {
        counts[old.verdict === 'quorum' ? 'quorum' : 'other'] += 1;
      } else {
        wrong.push(`seed ${seed}, ${act.power}, ${act.amountCents}: ${JSON.stringify([old, next])}`);
      }
    }
  }

  console.log(`${records} mandates are decided as by ${version}:`, counts);
  assert.deepEqual(wrong.slice(0, 10), []);
  assert.ok(
    Math.min(counts.quorum, counts.other) > records,
    'the records must often reach a quorum, and often none',
  );
};
