import { expect, it } from 'vitest';
import type { Company } from '../model/schema.ts';
import { companyAsKnown } from './known-at.ts';

const ana = { cpf: '90000030163', name: 'Ana', role: 'procurador' };
const rule = { power: '*', signers: [{ procurador: 1 }] };
const ban = { power: '*', forbid: true, from: '2026-01-01' };

it.each<[string, 'people' | 'rules', object[][], object[]]>([
  [
    'an end date applies',
    'people',
    [[ana], [{ ...ana, until: '2026-01-01' }]],
    [{ ...ana, until: '2026-01-01' }],
  ],
  ['a mistyped end date can be taken back', 'people', [[{ ...ana, until: '2016-01-01' }], [ana]], [ana]],
  ['a removal has no date', 'people', [[ana], []], [ana]],
  [
    'an end date outlasts a removal',
    'people',
    [[ana], [{ ...ana, until: '2026-01-01' }], []],
    [{ ...ana, until: '2026-01-01' }],
  ],
  ['an addition without a date does not apply', 'people', [[], [ana]], []],
  [
    'an addition with a date applies',
    'people',
    [[], [{ ...ana, from: '2026-01-01' }]],
    [{ ...ana, from: '2026-01-01' }],
  ],
  [
    'a ceiling that is raised beside a new end date is not backdated',
    'people',
    [[{ ...ana, upTo: '1.00' }], [{ ...ana, upTo: '9.00', until: '2030-01-01' }]],
    [{ ...ana, upTo: '1.00', until: '2030-01-01' }],
  ],
  [
    'a second term is an entry of its own',
    'people',
    [
      [ana],
      [
        { ...ana, from: '2026-02-01', upTo: '1.00' },
        { ...ana, until: '2026-01-31' },
      ],
    ],
    [
      { ...ana, until: '2026-01-31' },
      { ...ana, from: '2026-02-01', upTo: '1.00' },
    ],
  ],
  [
    'a dismissal without a date does not apply',
    'people',
    [[{ ...ana, until: '2020-01-01', afterTerm: 'stays' }], [{ ...ana, until: '2020-01-01' }]],
    [{ ...ana, until: '2020-01-01', afterTerm: 'stays' }],
  ],
  [
    'a term that is moved over a removed one leaves it its days',
    'people',
    [
      [
        { ...ana, from: '2026-01-01', until: '2026-03-31' },
        { ...ana, from: '2026-06-01' },
      ],
      [{ ...ana, from: '2026-06-01' }],
      [{ ...ana, from: '2026-02-01' }],
    ],
    [
      { ...ana, from: '2026-01-01', until: '2026-03-31' },
      { ...ana, from: '2026-04-01' },
    ],
  ],
  ['a dated prohibition applies', 'rules', [[rule], [ban, rule]], [rule, ban]],
  ['a dated prohibition that was taken back does not', 'rules', [[rule], [ban, rule], [rule]], [rule]],
  [
    'an edit of a rule that keeps its first day is not backdated',
    'rules',
    [[{ ...rule, from: '2020-01-01', upTo: '1.00' }], [{ ...rule, from: '2020-01-01' }]],
    [{ ...rule, from: '2020-01-01', upTo: '1.00' }],
  ],
])('in the view of a past instant, %s', (_, list, versions, expected) => {
  const [base, ...later] = versions.map(
    (items) => ({ cnpj: '11222333000181', name: 'A', [list]: items }) as Company,
  );
  expect(companyAsKnown(base as Company, later)[list]).toEqual(expected);
});
