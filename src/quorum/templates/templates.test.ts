import { describe, expect, it } from 'vitest';
import { decide } from '../engine/engine.ts';
import { parseInput } from '../input/parse.ts';
import { lintRules, parseLintSubject } from '../lint/lint.ts';
import { expandTemplate, fromTemplate, listTemplates, templateParameters } from './templates.ts';

const made = (...args: Parameters<typeof fromTemplate>) => {
  const result = fromTemplate(...args);
  if (!result.ok) throw new Error(JSON.stringify(result.violations));
  return result;
};

describe('templates', () => {
  it('the catalogue of signing rule templates has twenty entries', () => {
    expect(listTemplates()).toHaveLength(20);
  });

  it.each(listTemplates().map(({ id }) => id))(
    'generates signers and rules without lint errors from template %s',
    (id) => {
      const { rules, signers } = made(id, {});
      expect(signers.length).toBeGreaterThan(0);
      expect(
        signers.filter(({ range }) => range?.minCents === 0 || range === null)[0]?.total,
      ).toBeGreaterThan(0);
      const parsed = parseLintSubject(JSON.stringify(rules), { now: '2026-11-22T12:00:00Z' });
      if (!parsed.ok) throw new Error(JSON.stringify(parsed.violations));
      expect(lintRules(parsed.subject, { days: 90 }).filter(({ severity }) => severity === 'error')).toEqual(
        [],
      );
    },
  );

  it('every template whose rules can be sent inline with an order lists the same signer combinations as a version 1 decision on those rules', () => {
    const declarable = listTemplates().filter((one) => one.declarable);
    expect(declarable).toHaveLength(12);
    for (const { id } of declarable) {
      const { rules, signers } = made(id, {});
      const { version: _, ...first } = rules;
      for (const { power, range, coalitions } of signers) {
        const act = { power, amountCents: range?.minCents ?? null, channel: 'any' };
        const parsed = parseInput({
          ...first,
          at: '2026-11-22T12:00:00Z',
          act,
          requiresChannelAccess: false,
        });
        if (!parsed.ok) throw new Error(JSON.stringify(parsed.violations));
        expect([id, decide(parsed.input).coalitions.minimal]).toEqual([id, coalitions]);
      }
    }
  });

  it('the template "president with another director" requires two different people, even if the president is also a director', () => {
    const { signers } = made('presidente-com-outro-diretor', {
      presidente: ['pres'],
      diretores: ['pres', 'ana', 'bia'],
    });
    expect(signers[0]?.coalitions).toEqual([
      ['ana', 'pres'],
      ['bia', 'pres'],
    ]);
  });

  it('the amount-limit template lets one person sign up to and including the limit, and requires two people above it', () => {
    const { signers } = made('isoladamente-ate-o-limite', { administradores: ['ana', 'bia'], limite: 100 });
    expect(signers.map(({ range, coalitions }) => ({ range, coalitions }))).toEqual([
      { range: { minCents: 0, maxCents: 101 }, coalitions: [['ana'], ['bia']] },
      { range: { minCents: 101, maxCents: null }, coalitions: [['ana', 'bia']] },
    ]);
  });

  it('a template that requires board approval above an amount limit lists that approval as a precondition only for amounts above it', () => {
    const { signers } = made('com-aprovacao-acima-do-limite', { diretores: ['ana', 'bia'], limite: 100 });
    expect(signers.map(({ facts }) => facts)).toEqual([[], ['aprovacao-do-conselho']]);
  });

  it('reports an unknown total, not zero, if there are too many people to count the combinations', () => {
    const socios = Array.from({ length: 40 }, (_, index) => `s${index}:${((index * 7919) % 97) + 1}`);
    expect(made('maioria-do-capital', { socios }).signers[0]?.total).toBeNull();
  });

  it('rejects unknown templates and invalid parameters', () => {
    const pointers = (...args: Parameters<typeof fromTemplate>) => {
      const result = fromTemplate(...args);
      return result.ok ? [] : result.violations.map(({ pointer }) => pointer);
    };
    expect(pointers('constructor', {})).toEqual(['']);
    expect(pointers('isoladamente', { diretores: ['ana'] })).toEqual(['/diretores']);
    expect(pointers('em-conjunto', { quantos: ['dois'] })).toEqual(['/quantos']);
    expect(pointers('isoladamente', { administradores: 2 })).toEqual(['/administradores']);
    expect(templateParameters('constructor')).toBeUndefined();
    expect(() => expandTemplate('constructor', {}, 'sign')).toThrow('unknown template');
    expect(pointers('em-conjunto', { quantos: 0 })).toEqual(['/quantos']);
    expect(pointers('isoladamente-ate-o-limite', { limite: -1 })).toEqual(['/limite']);
    expect(new Set(pointers('isoladamente', { administradores: ['ana', '52998224725'] }))).toEqual(
      new Set(['/administradores/1']),
    );
    expect(pointers('isoladamente', { administradores: ['ana', 'bia', 'ana'] })).toEqual([
      '/administradores/2',
    ]);
    expect(pointers('maioria-do-capital', { socios: ['ana:60', 'bia'] })).toContain('/socios/1');
    expect(pointers('isoladamente-exceto', { excecoes: ['sell', 'sell'] })).toContain('/excecoes/1');
  });
});
