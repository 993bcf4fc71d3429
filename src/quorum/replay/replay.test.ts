// @module-tag slow
import { describe, expect, it } from 'vitest';
import type { QuorumInput, Rule } from '../contract.ts';
import { decide } from '../engine/engine.ts';
import { type Change, newReplaySummary, parseChange, type ReplayResult } from './replay.ts';
import { type ReplayOptions, replay } from './replay-batches.ts';

const rule = (min: number, group = 'A'): Rule => ({
  id: 'r1',
  version: 1,
  coverage: 'complete',
  power: 'sign',
  alternatives: [{ id: 'a1', requires: [{ group, min }] }],
});

const caseOf = (members: number, rules: Rule[], order = 'ord_1'): QuorumInput => {
  const ids = Array.from({ length: members }, (_, index) => `p${index + 1}`);
  return {
    at: '2026-11-22T12:00:00-03:00',
    act: { power: 'sign', amountCents: 100, channel: 'bankline' },
    context: { order },
    requiresChannelAccess: false,
    groups: [{ id: 'A', members: ids.map((person) => ({ person })) }],
    rules,
    people: ids.map((id) => ({ id })),
  };
};

const run = async (inputs: unknown[], change: Change, options?: ReplayOptions): Promise<ReplayResult[]> =>
  Array.fromAsync(replay(inputs, change, options));

const verdicts = (results: ReplayResult[]): string[] =>
  results.map((result) =>
    'error' in result
      ? `${result.index} error`
      : `${result.index} ${result.before} → ${result.after}: ${result.effect}`,
  );

describe('replay', () => {
  it('reports which cases gain, lose or keep quorum', async () => {
    const cases = [1, 2, 3].map((members) => caseOf(members, [rule(members === 1 ? 2 : 1)]));
    expect(verdicts(await run(cases, { rules: [rule(3)] }))).toEqual([
      '1 no_quorum → no_quorum: same',
      '2 quorum → no_quorum: lost',
      '3 quorum → quorum: combinations',
    ]);
    expect(verdicts(await run(cases, { rules: [rule(1)] }))[0]).toBe('1 no_quorum → quorum: gained');
    expect(await run(cases.slice(1, 2), { rules: [rule(3)] })).toEqual([
      {
        index: 1,
        before: 'quorum',
        after: 'no_quorum',
        effect: 'lost',
        reasons: ['not_enough_people'],
        combinations: {
          act: { power: 'sign', amountCents: 100, channel: 'bankline' },
          gained: [],
          lost: [['p1'], ['p2']],
          isWhole: true,
        },
        context: { order: 'ord_1' },
      },
    ]);
  });

  it('a replay lists the signer combinations that new rules add or remove for a case that keeps its quorum', async () => {
    const president: Rule = { ...rule(1), alternatives: [{ id: 'p', mandatory: ['p1'] }] };
    const change = { rules: [president, { ...rule(1), id: 'r2' }] };
    const [result] = await run([caseOf(2, [president])], change);
    expect(result).toMatchObject({
      before: 'quorum',
      after: 'quorum',
      effect: 'combinations',
      combinations: { act: { power: 'sign', amountCents: 100 }, gained: [['p2']], lost: [] },
    });
    const [back] = await run([caseOf(2, change.rules)], { rules: [president] });
    expect(back).toMatchObject({ effect: 'combinations', combinations: { gained: [], lost: [['p2']] } });
  });

  it('reads a case without a version as `decide` does, both before and after the change', async () => {
    const together: Rule = {
      ...rule(1),
      alternatives: [{ id: 'a', mandatory: ['p1'], requires: [{ group: 'A', min: 1 }] }],
    };
    const [result] = await run([caseOf(2, [together])], { version: 2, rules: [together] });
    expect(result).toMatchObject({ before: 'quorum', effect: 'same' });
  });

  it('accepts stored inputs as JSON text', async () => {
    const input = JSON.stringify(caseOf(1, [rule(1)]));
    expect(verdicts(await run([input], { rules: [] }))).toEqual(['1 quorum → no_quorum: lost']);
  });

  it('a replay uses the signer groups of the proposed rule change, if it has any, instead of those of the stored case', async () => {
    const cases = [caseOf(2, [rule(2)])];
    expect(
      verdicts(await run(cases, { rules: [rule(2)], groups: [{ id: 'A', members: [{ person: 'p1' }] }] })),
    ).toEqual(['1 quorum → no_quorum: lost']);
  });

  it('a replay gives an undetermined verdict if the new rules need a signer about whom the stored case has no data', async () => {
    const cases = [caseOf(1, [rule(1)])];
    const groups = [{ id: 'A', members: [{ person: 'p1' }, { person: 'p2' }] }];
    expect(verdicts(await run(cases, { rules: [rule(2)], groups }))).toEqual([
      '1 quorum → undetermined: lost',
    ]);
    expect(verdicts(await run(cases, { rules: [rule(1)], groups }))).toEqual(['1 quorum → quorum: same']);
    const mandatory: Rule = { ...rule(1), alternatives: [{ id: 'm', mandatory: ['p7'] }] };
    expect(verdicts(await run(cases, { rules: [mandatory] }))).toEqual(['1 quorum → undetermined: lost']);
  });

  it('reports an invalid case and continues with the next', async () => {
    const cases = [
      '{',
      caseOf(1, [rule(1)]),
      { ...caseOf(1, [rule(1)]), groups: [{ id: 'B', members: [] }], rules: [] },
    ];
    const results = await run(cases, { rules: [rule(1)] });
    expect(verdicts(results)).toEqual(['1 error', '2 quorum → quorum: same', '3 error']);
    expect(results[2]).toMatchObject({
      context: { order: 'ord_1' },
      error: {
        violations: [{ pointer: expect.stringContaining('/rules/0/alternatives/0/requires/0/group') }],
      },
    });
  });

  it("a replay's summary counts the cases for each pair of old and new verdict", async () => {
    const cases = [1, 2, 2, 3].map((members) => caseOf(members, [rule(2)]));
    const { summary, count } = newReplaySummary();
    for await (const result of replay([...cases, ''], { rules: [rule(3)] })) count(result);
    expect(summary).toEqual({
      cases: 5,
      gained: 0,
      lost: 2,
      combinations: 1,
      errors: 1,
      transitions: { 'no_quorum → no_quorum': 1, 'quorum → no_quorum': 2, 'quorum → quorum': 1 },
    });
  });

  it('a replay on worker threads gives the same results, in order, as one without them, and reads only a few batches ahead', async () => {
    const textOf = (index: number): string =>
      JSON.stringify(caseOf((index % 4) + 1, [rule((index % 3) + 1)], `ord_${index}`));
    let read = 0;
    const endless = async function* (): AsyncGenerator<string> {
      for (;;) yield textOf(read++);
    };
    const change = { rules: [rule(2)] };
    const results: ReplayResult[] = [];
    for await (const result of replay(endless(), change, { threads: 2 }))
      if (results.push(result) === 600) break;
    const cases = Array.from({ length: 600 }, (_, index) => textOf(index));
    expect(results).toEqual(await run(cases, change));
    expect(read).toBeLessThan(600 + 6 * 256);
  });

  it('a replay stops when its abort signal fires', async () => {
    const abort = new AbortController();
    const cases = Array.from({ length: 600 }, () => caseOf(1, [rule(1)]));
    const taking = async (): Promise<void> => {
      for await (const { index } of replay(cases, { rules: [] }, { signal: abort.signal }))
        if (index === 300) abort.abort();
    };
    await expect(taking()).rejects.toThrow(/abort/i);
  });

  it('a replay gives the same verdicts as deciding the original and the changed input directly', async () => {
    const input = caseOf(3, [rule(3)]);
    const change = { rules: [rule(2)] };
    const [result] = await run([input], change);
    expect(result).toMatchObject({
      before: decide(input).verdict,
      after: decide({ ...input, ...change }).verdict,
    });
  });
});

describe('parseChange', () => {
  it('parses a proposed rule change for a replay that has only rules, or rules and signer groups', () => {
    expect(parseChange(JSON.stringify({ rules: [rule(1)] }))).toEqual({
      ok: true,
      change: { rules: [rule(1)] },
    });
    const groups = [{ id: 'A', members: [{ person: 'p1' }] }];
    expect(parseChange(JSON.stringify({ rules: [rule(1)], groups }))).toEqual({
      ok: true,
      change: { rules: [rule(1)], groups },
    });
  });

  it.each([
    ['{', ''],
    ['[]', ''],
    ['{}', '/rules'],
    ['{"rules":[],"people":[]}', '/people'],
    ['{"rules":[],"rules":[]}', '/rules'],
    [JSON.stringify({ rules: [rule(0)] }), '/rules/0/alternatives/0/requires/0/min'],
    [JSON.stringify({ rules: [rule(1, 'B')], groups: [] }), '/rules/0/alternatives/0/requires/0/group'],
  ])('rejects the invalid rule change file %s, and points to the mistake', (text, pointer) => {
    const parsed = parseChange(text);
    expect(parsed.ok ? [] : parsed.violations.map((violation) => violation.pointer)).toContain(pointer);
  });

  it('lists the accepted JSON keys when it rejects an unknown key', () => {
    expect(parseChange(JSON.stringify({ rules: [rule(1)], versao: 2 }))).toEqual({
      ok: false,
      violations: [{ pointer: '/versao', message: 'expected only "version", "rules" and "groups"' }],
    });
  });
});
