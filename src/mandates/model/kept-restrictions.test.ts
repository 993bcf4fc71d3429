import { expect, it } from 'vitest';
import { cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { checkEntry } from './check.ts';
import { instructionsOf } from './incoming.ts';
import { withKeptRestrictions } from './kept-restrictions.ts';

const revokedAt = '2026-03-02T13:00:00.000Z';
const ana = { cpf: cpfNumber(1), name: 'Ana', role: 'diretor' };
const revoked = { ...ana, revokedAt };
const grant = { id: 'p', kind: 'procuracao', issued: '2026-01-05' };
const attorney = { ...ana, role: 'procurador', instrument: 'p' };

/** Returns what is stored if the last of these records follows the others. */
const outcome = (kind, identity: object, records: object[]) => {
  const values = records.map((record) => ({ ...identity, ...record }));
  const [given, ...versions] = values.map((value) => checkEntry(kind, value).entry).reverse();
  return withKeptRestrictions(given, versions, instructionsOf(values.at(-1), given).lifted).entry.content;
};
const company = (...records: object[]) =>
  outcome('companies', { cnpj: '11444777000161', name: 'Serra' }, records);
const person = (...records: object[]) => outcome('people', { cpf: ana.cpf, name: 'Ana' }, records);

it.each<[string, object[][], (string | undefined)[]]>([
  ['the same entry', [[revoked], [ana]], [revokedAt]],
  ['another spelling of the role', [[revoked], [{ ...ana, role: 'Diretora' }]], [revokedAt]],
  ['an earlier first day', [[revoked], [{ ...ana, from: '2025-01-01' }]], [revokedAt]],
  [
    'a term that was revoked before it began',
    [[{ ...revoked, from: '2026-04-01' }], [{ ...ana, from: '2026-04-01' }]],
    [revokedAt],
  ],
  ['somebody who was deleted meanwhile', [[revoked], [], [ana]], [revokedAt]],
  ['the office of an older file', [[ana], [{ ...revoked, role: 'presidente' }], [ana]], [revokedAt]],
  ['a new appointment', [[revoked], [{ ...ana, from: '2026-03-02' }]], [undefined]],
  [
    'a new term beside the revoked one',
    [
      [revoked],
      [
        { ...ana, until: '2026-04-30' },
        { ...ana, from: '2026-05-01' },
      ],
    ],
    [revokedAt, undefined],
  ],
  ['another office', [[revoked], [{ ...ana, role: 'sócio' }]], [undefined]],
  ['a lift', [[revoked], [{ ...ana, revokedAt: false }]], [undefined]],
  ['a revocation that was lifted earlier', [[revoked], [ana], [ana]], [undefined]],
])("a representative's revocation, and %s", (_, versions, expected) => {
  const { people } = company(...versions.map((people) => ({ people })));

  expect(people.map((entry) => entry.revokedAt)).toEqual(expected);
});

it.each<[string, object, object, (string | undefined)[]]>([
  ['the same instrument', grant, attorney, [revokedAt, undefined]],
  ['a lift', { ...grant, revokedAt: false }, attorney, [undefined, undefined]],
  ['a later one with its id', { ...grant, issued: '2026-03-03' }, attorney, [undefined, undefined]],
  ['another one', { ...grant, id: 'q' }, { ...attorney, instrument: 'q' }, [undefined, undefined]],
  ['its holder without it', { ...grant, id: 'q' }, { ...ana, role: 'procurador' }, [undefined, revokedAt]],
])("an instrument's revocation, and %s", (_, paper, holder, expected) => {
  const { instruments, people } = company(
    { instruments: [{ ...grant, revokedAt }], people: [attorney] },
    { instruments: [paper], people: [holder] },
  );

  expect([instruments[0].revokedAt, people[0].revokedAt]).toEqual(expected);
});

it('a renewal that replaces a suspended term stays suspended', () => {
  const suspended = ['sign_credit_contract'];
  const { people } = company(
    { people: [{ ...ana, suspended }] },
    { people: [{ ...ana, from: '2027-01-01' }] },
  );

  expect(people[0].suspended).toEqual(suspended);
});

it('a closed company stays closed until it is reopened', () => {
  expect(company({ active: false }, {}).active).toBe(false);
  expect(company({ active: false }, { active: true }).active).toBe(true);
});

const diedOn = '2026-03-01';
const assisted = { capacity: 'assisted', assistants: [cpfNumber(2)] };

it.each<[object, object, object]>([
  [{ diedOn }, {}, { diedOn, deceased: true }],
  [{ diedOn }, { deceased: true }, { diedOn, deceased: true }],
  [{ diedOn }, { diedOn: false }, { deceased: true }],
  [{ diedOn }, { deceased: false }, { deceased: false }],
  [assisted, {}, assisted],
  [assisted, { capacity: 'full' }, { capacity: 'full' }],
])('a person with %j who arrives with %j has %j', (before, given, expected) => {
  expect(person(before, given)).toEqual({ cpf: ana.cpf, name: 'Ana', ...expected });
});
