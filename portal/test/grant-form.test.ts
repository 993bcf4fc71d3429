import { expect, it } from 'vitest';
import type { MandateCompany, MandateInstrument } from '../../src/client/openapi.ts';
import { checkEntry } from '../../src/mandates/model/check.ts';
import { granted, renewalOf } from '../src/pages/companies/editor/grant-form.ts';
import { replaced } from '../src/pages/companies/editor/revocation.ts';
import type { Values } from '../src/pages/companies/editor/rows.ts';
import { ana, bia, caio, fullCompany } from './sample-companies.ts';

const previous: MandateInstrument = { id: 'old', kind: 'procuracao', until: '2026-01-15' };
const attorney = { role: 'procurador', instrument: 'old' };
const holder = {
  ...attorney,
  cpf: ana,
  name: 'Ana',
  upTo: '5.00',
  suspended: true,
  reservations: ['Só em SP.'],
};
const permission = {
  power: ['sign_credit_contract'],
  upTo: '9.00',
  signers: [{ procurador: 2 }],
  needs: ['ata'],
};
const unscoped = { ...permission, power: '*', upTo: undefined };
const prohibition = { power: 'sign_guarantee', forbid: true };
const record: MandateCompany = {
  cnpj: fullCompany.cnpj,
  name: 'Empresa',
  instruments: [previous],
  people: [
    { ...holder, until: previous.until },
    { ...attorney, cpf: bia, name: 'Bia', revokedAt: '2025-06-01T12:00:00.000Z' },
    { ...attorney, cpf: caio, name: 'Caio', until: '2025-06-01' },
  ],
  rules: [permission, prohibition].map((rule) => ({ ...rule, instrument: 'old', until: previous.until })),
};

/** Returns what a renewal adds to the record. */
const renewed = (typed: Values = {}) => {
  const form = renewalOf(record, previous);
  const values = { ...form.paper.values, id: 'new', issued: '2025-12-21', until: '2026-12-21', ...typed };
  const next = granted(record, { ...form, paper: { ...form.paper, values } });
  expect(checkEntry('companies', JSON.parse(JSON.stringify(next))).issues).toEqual([]);

  return { paper: next.instruments?.[1], people: next.people?.slice(3), rules: next.rules?.slice(2) };
};
const cited = (...entries: object[]) => entries.map((entry) => ({ ...entry, instrument: 'new' }));

it('a renewal keeps every restriction, and brings back nobody who was revoked or left', () => {
  expect(renewed()).toEqual({
    paper: {
      id: 'new',
      kind: 'procuracao',
      issued: '2025-12-21',
      until: '2026-12-21',
      powers: permission.power,
      upTo: '9.00',
    },
    people: cited(holder),
    rules: cited(unscoped, prohibition),
  });
});

it('a renewal can change the acts and the ceiling, which only the instrument states', () => {
  const { paper, rules } = renewed({ powers: ['open_account'], upTo: '20,00' });
  expect(paper).toMatchObject({ powers: ['open_account'], upTo: '20.00' });
  expect(rules).toEqual(cited(unscoped, prohibition));
});

it.each([
  ['alone', [{ procurador: 1 }]],
  ['withOfficer', [{ procurador: 1, diretor: 1 }]],
  ['withEither', [{ procurador: 2 }, { procurador: 1, diretor: 1 }]],
  ['all', [{ procurador: 'all' }]],
])('signing %s replaces only the signers', (way, signers) => {
  expect(renewed({ way, cosigner: 'diretor' }).rules).toEqual(cited({ ...unscoped, signers }, prohibition));
});

it('holders who sign as the by-laws say are still bound by the acts and the ceiling', () => {
  expect(renewed({ way: 'byLaws' })).toMatchObject({
    paper: { powers: permission.power, upTo: '9.00' },
    rules: cited(prohibition),
  });
});

it("a successor's instrument that states no acts or ceiling does not widen the carried rule", () => {
  const bounds = { powers: permission.power, upTo: permission.upTo };
  const company = {
    ...record,
    instruments: [{ ...previous, ...bounds }],
    rules: [{ ...unscoped, instrument: 'old' }],
  };
  const successor = { cpf: bia, name: 'Bia', role: 'procurador' };
  const carriedTo = (instrument: MandateInstrument) =>
    replaced(company, 0, { successor, instrument, now: new Date('2025-07-01T12:00:00Z') }).rules?.slice(1);

  expect(carriedTo({ id: 'new', kind: 'ata' })).toEqual(cited(permission));
  expect(carriedTo({ id: 'new', kind: 'procuracao', ...bounds })).toEqual(cited(unscoped));
});

it('a renewal shows the amount that divides its rules, and changes it in both', () => {
  const tiers = (limit: string, instrument: string): NonNullable<MandateCompany['rules']> => [
    { power: '*', upTo: limit, signers: [{ procurador: 1 }], instrument },
    { power: '*', above: limit, signers: [{ procurador: 2 }], instrument },
  ];
  const tiered = { ...record, rules: tiers('50000.00', 'old') };
  const form = renewalOf(tiered, previous);
  expect(form.paper.values['thresholds/0']).toBe('50.000,00');

  const values = { ...form.paper.values, id: 'new', 'thresholds/0': '80.000' };
  const { rules } = granted(tiered, { ...form, paper: { ...form.paper, values } });
  expect(rules).toEqual([...tiered.rules, ...tiers('80000.00', 'new')]);
});

const jointly = (count: number | 'all'): MandateCompany => ({
  ...record,
  instruments: [{ ...previous, powers: ['open_account'] }],
  rules: [
    { power: '*', allow: [{ procurador: 1 }] },
    { power: 'open_account', require: [{ procurador: count }], instrument: 'old' },
  ],
});

it('holders who signed jointly do so for an act that the renewal adds', () => {
  const company = jointly(2);
  const form = renewalOf(company, company.instruments?.[0] as MandateInstrument);
  const powers = ['open_account', 'sign_credit_contract'];
  const paper = { ...form.paper, values: { ...form.paper.values, id: 'new', powers } };

  expect(granted(company, { ...form, paper }).rules?.slice(2)).toEqual(
    cited({ power: powers, require: [{ procurador: 2 }] }),
  );
});

it('the successor of a holder does not meet a requirement of all holders alone', () => {
  const { rules } = replaced(jointly('all'), 0, {
    successor: { cpf: bia, name: 'Bia', role: 'procurador' },
    instrument: { id: 'new', kind: 'procuracao' },
    now: new Date('2025-07-01T12:00:00Z'),
  });
  expect(rules?.slice(2)).toMatchObject(cited({ forbid: true, review: true, binds: 'holders' }));
});
