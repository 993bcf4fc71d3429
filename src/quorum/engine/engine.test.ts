import { describe, expect, it } from 'vitest';
import { eligible, newCase, rule } from '../../../test/quorum/case.ts';
import { blocked, decided, uncertain } from '../../../test/quorum/engine-case.ts';
import type { QuorumInput, Reservation } from '../contract.ts';
import { parseInput } from '../input/parse.ts';
import { decide } from './engine.ts';

describe('the verdict', () => {
  const forbid = (more: object = {}) => ({
    id: 'f',
    version: 1,
    effect: 'forbid' as const,
    coverage: 'complete' as const,
    power: 'sign',
    ...more,
  });
  const permit = newCase().rules;
  const unread = { id: 'u', version: 1, coverage: 'unknown' as const, power: 'sign' };
  const outcome = (more: Partial<QuorumInput>) => {
    const { verdict, reasons, coalitions } = decided(more);
    return [verdict, reasons, coalitions.total];
  };

  it('returns no_quorum if a fully interpreted rule forbids the act, and still lists the signer combinations that other rules allow', () => {
    expect(outcome({ rules: [...permit, forbid()] })).toEqual(['no_quorum', ['forbidden'], 4]);
    expect(outcome({ rules: [...permit, forbid({ power: 'pay' })] })).toEqual(['quorum', [], 4]);
    expect(outcome({ rules: [...permit, forbid({ band: { minCents: 200_000 } })] })).toEqual([
      'quorum',
      [],
      4,
    ]);
  });

  it('returns undetermined instead of quorum if a data source is unavailable or a forbidding rule was not interpreted', () => {
    expect(outcome({ unavailable: ['groups'] })).toEqual(['undetermined', ['source_unavailable'], 4]);
    expect(outcome({ unavailable: [] })).toEqual(['quorum', [], 4]);
    expect(outcome({ rules: [...permit, forbid({ coverage: 'unknown' })] })).toEqual([
      'undetermined',
      ['unread_restriction'],
      4,
    ]);
    expect(outcome({ rules: [], unavailable: ['rules'] })).toEqual([
      'undetermined',
      ['source_unavailable', 'no_rule'],
      0,
    ]);
  });

  it('returns undetermined if uncertain people or an uninterpreted rule could change the result', () => {
    const people = ['p1', 'p2', 'p3', 'p4'].map(uncertain);
    expect(outcome({ people })).toEqual(['undetermined', ['uncertain_people'], 0]);
    expect(outcome({ rules: [unread] })).toEqual(['undetermined', ['unread_rule'], 0]);
    expect(outcome({ people, rules: [...permit, unread] })).toEqual([
      'undetermined',
      ['uncertain_people', 'unread_rule'],
      0,
    ]);
    expect(outcome({ rules: [...permit, unread] })).toEqual(['quorum', [], 4]);
    expect(outcome({ people: [eligible('p1'), ...['p2', 'p3', 'p4'].map(uncertain)] })).toEqual([
      'quorum',
      [],
      1,
    ]);
  });

  it('returns no_quorum if no rule applies or too few people are eligible', () => {
    const people = ['p1', 'p2', 'p3', 'p4'].map(blocked);
    expect(outcome({ rules: [] })).toEqual(['no_quorum', ['no_rule'], 0]);
    expect(outcome({ people })).toEqual(['no_quorum', ['not_enough_people'], 0]);
    expect(outcome({ rules: [rule('r1', [])] })).toEqual(['no_quorum', ['not_enough_people'], 0]);
  });

  it('lists every applicable reason, not only the one that determined the verdict', () => {
    const people = ['p1', 'p2', 'p3', 'p4'].map(uncertain);
    expect(
      outcome({
        people,
        unavailable: ['rules'],
        rules: [...permit, unread, forbid(), forbid({ id: 'g', coverage: 'unknown' })],
      }),
    ).toEqual([
      'no_quorum',
      ['forbidden', 'source_unavailable', 'unread_restriction', 'uncertain_people', 'unread_rule'],
      0,
    ]);
    expect(outcome({ people: ['p1', 'p2', 'p3', 'p4'].map(blocked), rules: [...permit, forbid()] })).toEqual([
      'no_quorum',
      ['forbidden', 'not_enough_people'],
      0,
    ]);
    expect(outcome({ rules: [forbid()] })).toEqual(['no_quorum', ['forbidden', 'no_rule'], 0]);
  });
});

describe('the other fields of a decision', () => {
  it('a decision holds until (stableUntil) the next start or end of any membership, rule or restriction, even one irrelevant to the act', () => {
    const until = (more: Partial<QuorumInput>): string | null => decided(more).stableUntil;
    expect(until({})).toBeNull();
    const member = (span: object) => ({ groups: [{ id: 'A', members: [{ person: 'p1', ...span }] }] });
    expect(until(member({ to: '2026-12-31T00:00:00-03:00' }))).toBe('2026-12-31T03:00:00Z');
    expect(until(member({ from: '2027-01-01T00:00:00.1200Z' }))).toBe('2027-01-01T00:00:00.12Z');
    expect(until(member({ from: '2026-11-22T15:00:00Z' }))).toBeNull();
    expect(until(member({ from: '2026-11-22T15:00:00.000000001Z' }))).toBe('2026-11-22T15:00:00.000000001Z');
    expect(until({ rules: [rule('r1', [], { power: 'pay', to: '2026-11-23T00:00:00Z' })] })).toBe(
      '2026-11-23T00:00:00Z',
    );
    const reservations: Reservation[] = [
      { kind: 'validity', powers: ['pay'], from: '2026-11-30T00:00:00Z', to: '2026-12-01T00:00:00Z' },
    ];
    expect(
      until({ people: [{ ...eligible('p1'), reservations }, ...['p2', 'p3', 'p4'].map(eligible)] }),
    ).toBe('2026-11-30T00:00:00Z');
  });

  it('hashes the input as received, without defaults, ignoring key order and whitespace', () => {
    const hash = (text: string): string => {
      const parsed = parseInput(text);
      return parsed.ok ? decide(parsed.input).inputHash : 'refused';
    };
    const text =
      '{"at":"2026-11-22T12:00:00Z","act":{"power":"s","amountCents":null,"channel":"c"},"requiresChannelAccess":false,"groups":[],"rules":[],"people":[]}';
    // Computed independently from the canonical text, with sha256sum.
    expect(hash(text)).toBe('sha256:672a2b05e8a382a2a6156b9e1f8838d79847d1a3682c51945a364d759cef04c1');
    expect(
      hash(
        `\n${text.replace('"at":"2026-11-22T12:00:00Z",', '').replace('[]}', '[] , "at" : "2026-11-22T12:00:00Z" }')}`,
      ),
    ).toBe(hash(text));
    expect(hash(text.replace('"rules"', '"limit":50,"rules"'))).not.toBe(hash(text));
  });

  it('returns the same bytes for the same input, and does not mutate the input', () => {
    const input = newCase({ signed: ['p1'] });
    const before = JSON.stringify(input);
    expect(JSON.stringify(decide(input))).toBe(JSON.stringify(decide(input)));
    expect(JSON.stringify(input)).toBe(before);
    expect(decide(input)).toMatchObject({ engineVersion: '1', inexact: [] });
  });
});
