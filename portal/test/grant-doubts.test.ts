import { expect, it } from 'vitest';
import type { MandateCompany, MandateInstrument } from '../../src/client/openapi.ts';
import {
  type GrantForm,
  granted,
  newGrant,
  renewalOf,
  unanswered,
} from '../src/pages/companies/editor/grant-form.ts';
import type { Values } from '../src/pages/companies/editor/rows.ts';

const record: MandateCompany = { cnpj: '11222333000181', name: 'Aurora' };
const usual = {
  issued: '2026-01-10',
  until: '2027-01-10',
  powers: ['open_account'],
  way: 'alone',
  upTo: '1.000',
  grantedBy: ['1', '2'],
};

const formWith = (values: Values): GrantForm => {
  const { paper, holders } = newGrant(record);
  return {
    paper: { ...paper, values: { ...paper.values, ...usual, ...values } },
    holders,
    grantorsNeeded: 2,
  };
};
const asked = (values: Values) =>
  unanswered(record, formWith(values)).map(({ pointer }) => pointer.split('/').at(-1));
const reservationsOf = (values: Values) => granted(record, formWith(values)).people?.[0]?.reservations;

it('asks about a procuração without an end date or with too few grantors', () => {
  expect(asked({})).toEqual([]);
  expect(asked({ isOpenEnded: 'on' })).toEqual(['termAnswer']);
  expect(asked({ grantedBy: ['1'] })).toEqual(['grantorsAnswer']);
});

it('takes a blank ceiling for no limit only if the clerk says so', () => {
  expect(asked({ upTo: '' })).toEqual(['upTo']);
  expect(asked({ upTo: '', isUnlimited: 'on' })).toEqual([]);
});

it('leaves the holders to a reviewer unless the clerk confirms', () => {
  expect(reservationsOf({ isOpenEnded: 'on', termAnswer: 'valid' })).toBeUndefined();
  expect(reservationsOf({ isOpenEnded: 'on', termAnswer: 'review' })).toEqual([
    expect.stringContaining('prazo'),
  ]);
  expect(reservationsOf({ grantedBy: ['1'], grantorsAnswer: 'review' })).toHaveLength(1);
  expect(reservationsOf({ grantorsAnswer: 'review' })).toBeUndefined();
});

it('does not carry the doubt into a renewal', () => {
  const stored = granted(record, formWith({ isOpenEnded: 'on', termAnswer: 'review' }));
  const renewed = granted(stored, renewalOf(stored, stored.instruments?.[0] as MandateInstrument));
  expect(renewed.people?.[1]?.reservations).toBeUndefined();
});
