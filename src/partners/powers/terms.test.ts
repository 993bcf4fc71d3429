import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { centsOf } from '../money.ts';
import { bandOf, groupSchema, readGroup, readReservation, readRule, validityOf } from './terms.ts';

const inside = (instant: string, { from, to }: { from: string | null; to: string | null }): boolean =>
  (from === null || Date.parse(instant) >= Date.parse(from)) &&
  (to === null || Date.parse(instant) < Date.parse(to));

const dateArbitrary = fc
  .date({ min: new Date('1985-01-01'), max: new Date('2040-12-31'), noInvalidDate: true })
  .map((date) => date.toISOString().slice(0, 10));

const localDate = new Intl.DateTimeFormat('en-CA', { timeZone: 'America/Sao_Paulo' });

describe('validity periods', () => {
  it('a period given as "válida até 31/12" (valid until 31 December) ends exactly at 00:00 on 1 January in São Paulo', () => {
    const term = validityOf('2026-01-01', '2026-12-31');
    expect(term).toEqual({ from: '2026-01-01T03:00:00Z', to: '2027-01-01T03:00:00Z' });
    expect(inside('2026-12-31T23:59:59-03:00', term)).toBe(true);
    expect(inside('2027-01-01T00:00:00-03:00', term)).toBe(false);
    expect(inside('2026-01-01T00:00:00-03:00', term)).toBe(true);
    expect(inside('2025-12-31T23:59:59-03:00', term)).toBe(false);
  });

  it('converts a date range to a period that covers exactly its local dates, including the first and the last', () => {
    fc.assert(
      fc.property(
        dateArbitrary,
        dateArbitrary,
        fc.integer({ min: -172_800, max: 172_800 }),
        (a, b, drift) => {
          const [first, last] = a <= b ? [a, b] : [b, a];
          const term = validityOf(first, last);
          for (const edge of [term.from, term.to]) {
            if (edge === null) continue;
            const instant = new Date(Date.parse(edge) + drift * 1000);
            const local = localDate.format(instant);
            expect(inside(instant.toISOString(), term)).toBe(local >= first && local <= last);
          }
        },
      ),
    );
  });

  it('treats the sentinel dates 0001-01-01 and 9999-12-31 as open ends', () => {
    expect(validityOf('0001-01-01', '9999-12-31')).toEqual({ from: null, to: null });
    expect(validityOf(null, undefined)).toEqual({ from: null, to: null });
  });

  it('rejects a membership term that ends before it begins', () => {
    const group = { id: 'A', membros: [{ cpf: 'a', desde: '2026-05-02', ate: '2026-05-01' }] };
    expect(() => groupSchema.parse(group)).toThrow('begins before it ends');
    expect(validityOf('2026-05-01', '2026-05-01').to).toBe('2026-05-02T03:00:00Z');
  });
});

describe('money', () => {
  it('reads an amount of money from decimal text exactly', () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 9_007_199_254_740_990 }), (cents) => {
        const digits = String(cents).padStart(3, '0');
        expect(centsOf(`${digits.slice(0, -2)}.${digits.slice(-2)}`)).toBe(cents);
      }),
    );
    expect(centsOf('7')).toBe(700);
    expect(centsOf('0.5')).toBe(50);
  });

  it.each(['', '-1', '1,00', '1.234', '1e-3', ' 1', '1.', '.5', 'NaN'])(
    'rejects amount text that is not a non-negative decimal in whole cents: %j',
    (text) => expect(centsOf(text)).toBeUndefined(),
  );

  it('converts an amount range so that it includes its upper limit and excludes the next cent', () => {
    expect(bandOf(0, 20_000_000)).toEqual({ minCents: 0, maxCents: 20_000_001 });
    expect(bandOf(20_000_001, null)).toEqual({ minCents: 20_000_001, maxCents: null });
    expect(bandOf(1_000, 1_000)).toEqual({ minCents: 1_000, maxCents: 1_001 });
  });
});

describe('restrictions on a representative (ressalvas)', () => {
  it("reads a partner's spending limit per period, and leaves the amount already used empty for Lastro to compute", () => {
    const given = { tipo: 'limite_periodo', valor_maximo: '100000.00', periodo: 'mes', produtos: ['credit'] };
    const read = { kind: 'period_limit', maxCents: 10_000_000, usedCents: null, period: 'month' };
    expect(readReservation(given)).toEqual({ ...read, products: ['credit'] });
  });

  it("converts a partner's amount limit to cents without adding a cent, because the quorum engine already allows the limit amount itself", () => {
    expect(readReservation({ tipo: 'limite_valor', valor_maximo: '100000.00' })).toEqual({
      kind: 'value_limit',
      maxCents: 10_000_000,
    });
  });

  it('keeps the powers and channels that a restriction applies to', () => {
    expect(
      readReservation({ tipo: 'suspensao', poderes: ['sign'], canais: ['bankline'], produtos: [] }),
    ).toEqual({ kind: 'suspended', powers: ['sign'], channels: ['bankline'] });
  });

  it.each([
    [{ tipo: 'assinatura_em_branco', texto: 'vedada' }, 'vedada'],
    [{ tipo: 'limite_valor', valor_maximo: 100000 }, 'ressalva não reconhecida (limite_valor)'],
    [
      { tipo: 'limite_valor', valor_maximo: '1.00', por_dia: true },
      'ressalva não reconhecida (limite_valor)',
    ],
    [{ tipo: 'validade', valida_ate: '31/12/2026' }, 'ressalva não reconhecida (validade)'],
    [
      { tipo: 'validade', valida_de: '2026-02-01', valida_ate: '2026-01-01' },
      'ressalva não reconhecida (validade)',
    ],
    [{}, 'ressalva não reconhecida (undefined)'],
  ])('converts an unrecognised restriction to the kind other, which requires review: %j', (given, text) => {
    expect(readReservation(given)).toEqual({ kind: 'other', text });
  });
});

describe('signer groups', () => {
  it('keeps the extension of a term of office, and uses the extension of the last term when terms are merged', () => {
    const membersOf = (
      ...membros: { desde: string; ate?: string; prorrogacao?: 'em_vigor' | 'a_confirmar' }[]
    ) => readGroup({ id: 'A', membros: membros.map((term) => ({ cpf: 'a', ...term })) }).members;
    const first = { desde: '2020-01-01', ate: '2022-12-31', prorrogacao: 'a_confirmar' } as const;
    expect(membersOf(first)).toMatchObject([{ extension: { status: 'unconfirmed' } }]);
    const second = { desde: '2022-06-01', ate: '2024-12-31', prorrogacao: 'em_vigor' } as const;
    expect(membersOf(first, second)).toMatchObject([{ extension: { status: 'in_force' } }]);
    expect(membersOf(first, { desde: '2022-06-01' })[0]).not.toHaveProperty('extension');
  });

  it('merges overlapping terms of a member and keeps non-overlapping terms separate', () => {
    const cpf = '52998224725';
    const group = readGroup({
      id: 'A',
      membros: [
        { cpf, desde: '2026-01-01', ate: '2026-06-30' },
        { cpf, desde: '2026-06-01', ate: '2026-12-31' },
        { cpf, desde: '2028-01-01', ate: null },
      ],
    });
    expect(group.members).toEqual([
      { person: cpf, from: '2026-01-01T03:00:00Z', to: '2027-01-01T03:00:00Z' },
      { person: cpf, from: '2028-01-01T03:00:00Z', to: null },
    ]);
  });

  it("merging a person's terms of office gives periods that never overlap and cover exactly the same days as the original terms", () => {
    const term = fc.tuple(dateArbitrary, dateArbitrary).map((pair) => pair.toSorted());
    fc.assert(
      fc.property(fc.array(term, { minLength: 1, maxLength: 6 }), dateArbitrary, (terms, day) => {
        const { members } = readGroup({
          id: 'A',
          membros: terms.map(([desde, ate]) => ({ cpf: 'x', desde, ate })),
        });
        const noon = `${day}T15:00:00Z`;
        const holding = members.filter(({ from = null, to = null }) => inside(noon, { from, to }));
        const expected = terms.some(([desde = '', ate = '']) => day >= desde && day <= ate);
        expect(holding).toHaveLength(expected ? 1 : 0);
      }),
    );
  });
});

const rule = {
  id: 'R1',
  versao: 3,
  efeito: 'permite',
  leitura: 'completa',
  poder: 'sign',
  faixa: { de: '0.00', ate: '200000.00' },
  combinacoes: [
    {
      id: 'a1',
      exigencias: [
        { grupo: 'A', minimo: 1 },
        { grupo: 'B', minimo: 'maioria' },
      ],
      contagem: 'por_exigencia',
      obrigatorios: ['x', 'x'],
      nao_juntos: [['x', 'y']],
      exceto_solicitante: true,
    },
  ],
};

describe('signing rules', () => {
  it("converts a partner's signing rule to the rule format of the quorum contract", () => {
    expect(readRule(rule, 'sign')).toEqual({
      id: 'R1',
      version: 3,
      effect: 'permit',
      coverage: 'complete',
      power: 'sign',
      channels: [],
      products: [],
      from: null,
      to: null,
      band: { minCents: 0, maxCents: 20_000_001 },
      alternatives: [
        {
          id: 'a1',
          requires: [
            { group: 'A', min: 1 },
            { group: 'B', min: 'majority' },
          ],
          counting: 'cumulative',
          mandatory: ['x'],
          mandatoryCounts: false,
          notTogether: [['x', 'y']],
          excludesRequester: true,
        },
      ],
    });
  });

  it("marks a partner's signing rule as not fully understood if it has an unknown field, an inverted amount range, free text or no signers", () => {
    const unread = { id: 'R1', version: 3, effect: 'permit', coverage: 'unknown', power: 'sign' };
    expect(readRule({ ...rule, firma_reconhecida: true }, 'sign')).toEqual(unread);
    expect(readRule({ ...rule, faixa: { de: '2.00', ate: '1.00' } }, 'sign')).toEqual(unread);
    expect(readRule({ ...rule, leitura: 'nao_estruturada' }, 'sign')).toMatchObject({
      coverage: 'unknown',
    });
    expect(readRule({ ...rule, combinacoes: [] }, 'sign')).toMatchObject({ coverage: 'unknown' });
  });

  it("treats a partner's rule as a prohibition that needs review if its effect is unrecognised or it forbids only some signer combinations", () => {
    expect(readRule({ ...rule, efeito: 'condiciona' }, 'sign')).toMatchObject({
      effect: 'forbid',
      coverage: 'unknown',
    });
    expect(readRule({ ...rule, efeito: 'veda' }, 'sign')).toMatchObject({
      effect: 'forbid',
      coverage: 'unknown',
    });
    expect(readRule({ ...rule, efeito: 'veda', combinacoes: [] }, 'sign')).toMatchObject({
      effect: 'forbid',
      coverage: 'complete',
    });
  });

  it('rejects a rule without an id, because a decision could not refer to it', () => {
    expect(() => readRule({ ...rule, id: '' }, 'sign')).toThrow();
  });
});
