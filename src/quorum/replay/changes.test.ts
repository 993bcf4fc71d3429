import { describe, expect, it } from 'vitest';
import { eligible, group, newCase, requires, rule } from '../../../test/quorum/case.ts';
import { asking, uncertain } from '../../../test/quorum/engine-case.ts';
import type { QuorumInput } from '../contract.ts';
import { caseReplayer, newReplaySummary, parseChange, type ReplayResult, replayCase } from './replay.ts';

const replayed = (stored: Partial<QuorumInput>, change: object): ReplayResult => {
  const parsed = parseChange(JSON.stringify(change));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.violations));
  return caseReplayer(parsed.change)(1, newCase(stored));
};

describe('a change to version 2 rules', () => {
  const withApproval = { version: 2, ...asking({ A: 1 }, { needs: ['approval'] }) };
  const approval = (holds: boolean): Partial<QuorumInput> => ({
    version: 2,
    facts: [{ id: 'approval', holds }],
  });
  const throughHolding = {
    version: 2,
    rules: [
      rule('r1', [{ id: 'a1', mandatory: ['holding'] }]),
      rule('r2', [{ id: 'a1', requires: requires({ A: 1 }) }], { for: 'holding' }),
    ],
  };
  const withHolding: Partial<QuorumInput> = {
    version: 2,
    people: [...newCase().people, { id: 'holding', company: true }],
  };

  it.each<[string, string, Partial<QuorumInput>, object]>([
    ['a fact that the case lacks', 'undetermined', {}, withApproval],
    ['a fact that holds in the case', 'quorum', approval(true), withApproval],
    ['a fact that the case denies', 'no_quorum', approval(false), withApproval],
    ['a company of the case', 'quorum', withHolding, throughHolding],
    ['a company that the case lacks', 'undetermined', {}, throughHolding],
  ])(
    'replaying a case that had quorum under new rules that depend on %s gives the verdict %s',
    (_, after, stored, change) => {
      expect(replayed(stored, change)).toMatchObject({ before: 'quorum', after });
    },
  );
});

it('counts a case as gaining quorum only if its new verdict is quorum, not undetermined', () => {
  const { summary, count } = newReplaySummary();
  const tooMany = asking({ A: 5 });
  const results = [eligible, uncertain].map((person) =>
    replayed({ ...tooMany, people: ['p1', 'p2', 'p3', 'p4'].map(person) }, asking({ A: 1 })),
  );
  results.forEach(count);
  expect(results).toMatchObject([{ effect: 'gained' }, { effect: 'other' }]);
  expect(summary).toMatchObject({ gained: 1, lost: 0 });
});

describe('a case with more combinations than can be listed', () => {
  const ids = Array.from({ length: 50 }, (_, i) => `p${100 + i}`);
  const apart = (one: string, other: string) => asking({ A: 2 }, { notTogether: [[one, other]] });
  const stored = { people: ids.map(eligible), groups: [group('A', ...ids)], ...apart('p148', 'p149') };

  it('a replayed case with too many signer combinations to list is reported as changed even if only unlisted ones differ', () => {
    const change = apart('p147', 'p149');
    expect(replayed(stored, change)).toMatchObject({
      effect: 'combinations',
      combinations: { isWhole: false },
    });
    expect(replayCase(newCase(stored), newCase({ ...stored, ...change }))).toMatchObject({ isWhole: false });
  });

  it("a case with too many combinations to list replays as unchanged after a rule's version bump and a new rule for another power", () => {
    const rules = [
      ...stored.rules.map((one) => ({ ...one, version: 2 })),
      rule('r2', [{ id: 'a1', requires: requires({ B: 1 }) }], { power: 'pay' }),
    ];
    const groups = [...stored.groups, group('B', 'newcomer')];
    expect(replayed(stored, { rules, groups })).toMatchObject({ effect: 'same' });
  });
});
