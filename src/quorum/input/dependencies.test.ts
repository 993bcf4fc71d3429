import { describe, expect, it } from 'vitest';
import { newCase, requires, rule } from '../../../test/quorum/case.ts';
import type { QuorumInput } from '../contract.ts';
import { parseInput } from './parse.ts';

/** Returns the pointers of a case's violations, and checks that each message starts with "expected". */
const refused = (more: Partial<QuorumInput> | Record<string, unknown>): string[] => {
  const parsed = parseInput(JSON.stringify({ ...newCase({ version: 2 }), ...more }));
  if (parsed.ok) return [];
  for (const { message } of parsed.violations) expect(message).toMatch(/^expected /);
  return parsed.violations.map(({ pointer }) => pointer);
};

const groupOf = (members: QuorumInput['groups'][number]['members']) => ({ groups: [{ id: 'A', members }] });
const companies = [{ id: 'c1', company: true }, { id: 'c2', company: true }, { id: 'p1' }];
const signs = (company: string, mandatory: string) =>
  rule(`of-${company}`, [{ id: 'a', mandatory: [mandatory] }], { for: company });

describe('a case of version 2', () => {
  it('accepts a valid version 2 case', () => {
    expect(refused({})).toEqual([]);
  });

  it('rejects version 2 fields in a version 1 case, and any version value other than 2 or 3', () => {
    const { version: _, ...first } = newCase({ version: 2 });
    const parsed = parseInput({ ...first, facts: [], act: { ...first.act, openAmount: false } });
    expect(parsed.ok ? [] : parsed.violations.map(({ pointer }) => pointer)).toEqual([
      '/act/openAmount',
      '/facts',
    ]);
    expect(refused({ version: 4 })).toEqual(['/version']);
    expect(refused({ version: 1 })).toEqual(['/version']);
  });

  it('rejects a rule that depends on an undeclared fact, and a fact that is declared or required twice', () => {
    const facts = [{ id: 'f', holds: true }];
    const needing = (...needs: string[]) => [rule('r', [{ id: 'a', requires: requires({ A: 1 }), needs }])];
    expect(refused({ facts, rules: needing('f') })).toEqual([]);
    expect(refused({ facts, rules: needing('f', 'f', 'g') })).toEqual([
      '/rules/0/alternatives/0/needs/1',
      '/rules/0/alternatives/0/needs/2',
    ]);
    expect(refused({ facts: [...facts, ...facts] })).toEqual(['/facts/1/id']);
    expect(refused({ facts, rules: [rule('r', [], { unless: ['f'] })] })).toEqual(['/rules/0/unless']);
  });

  it('rejects a delegated membership whose source membership is missing or forms a cycle', () => {
    const source = (person: string) => ({ source: { group: 'A', person } });
    expect(refused(groupOf([{ person: 'p1' }, { person: 'p2', ...source('p1') }]))).toEqual([]);
    expect(refused(groupOf([{ person: 'p1', ...source('p3') }]))).toEqual(['/groups/0/members/0/source']);
    expect(
      refused(
        groupOf([
          { person: 'p1', ...source('p2') },
          { person: 'p2', ...source('p1') },
        ]),
      ),
    ).toEqual(['/groups/0/members/0/source', '/groups/0/members/1/source']);
  });

  it('requires every company to be represented, ultimately, by natural persons', () => {
    const base = { groups: [], people: companies };
    const own = rule('r', [{ id: 'a', mandatory: ['c1'] }]);
    expect(refused({ ...base, rules: [own, signs('c1', 'c2'), signs('c2', 'p1')] })).toEqual([]);
    expect(refused({ ...base, rules: [own, signs('c1', 'c2'), signs('c2', 'c1')] })).toEqual([
      '/rules/1/for',
      '/rules/2/for',
    ]);
    expect(refused({ ...base, rules: [signs('p1', 'c1')] })).toEqual(['/rules/0/for']);
    expect(refused({ ...base, rules: [own], signed: ['c1'] })).toEqual(['/signed/0']);
    const counted = rule('r', [
      { id: 'a', mandatory: ['c1'], mandatoryCounts: true, counting: 'cumulative' },
    ]);
    expect(refused({ ...base, rules: [counted] })).toEqual([
      '/rules/0/alternatives/0/mandatory/0',
      '/rules/0/alternatives/0/counting',
    ]);
  });

  it('rejects a majority by weight if a group member has no weight, and a membership extension unless the term has an earlier end date', () => {
    const rules = [rule('r', [{ id: 'a', requires: [{ group: 'A', min: 'majority', by: 'weight' }] }])];
    expect(refused({ ...groupOf([{ person: 'p1', weight: 1 }]), rules })).toEqual([]);
    expect(refused({ ...groupOf([{ person: 'p1', weight: 1 }, { person: 'p2' }]), rules })).toEqual([
      '/rules/0/alternatives/0/requires/0/by',
    ]);
    const extension = { status: 'in_force' as const, to: '2026-01-01T00:00:00Z' };
    expect(refused(groupOf([{ person: 'p1', extension }]))).toEqual(['/groups/0/members/0']);
    expect(refused(groupOf([{ person: 'p1', to: '2026-02-01T00:00:00Z', extension }]))).toEqual([
      '/groups/0/members/0/extension/to',
    ]);
  });

  it('rejects an act that is declared to have no fixed amount but also states an amount', () => {
    const act = { power: 'sign', channel: 'bankline', openAmount: true };
    expect(refused({ act: { ...act, amountCents: null } })).toEqual([]);
    expect(refused({ act: { ...act, amountCents: 5 } })).toEqual(['/act/amountCents']);
  });
});
