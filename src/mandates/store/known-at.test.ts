import { expect, it } from 'vitest';
import { termOf } from '../model/instruments.ts';
import type { Company } from '../model/schema.ts';
import { companyAsKnown } from './known-at.ts';

const ana = { cpf: '90000030163', name: 'Ana', role: 'procurador' };
const rule = { power: '*', signers: [{ procurador: 1 }] };
const ban = { power: '*', forbid: true, from: '2026-01-01' };
const extended = (afterTermUntil: string) => ({
  ...ana,
  until: '2020-01-01',
  afterTerm: 'stays',
  afterTermUntil,
});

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
  [
    'a term that is moved around a removed one keeps only the days before and after it',
    'people',
    [
      [
        { ...ana, from: '2026-03-01', until: '2026-03-31' },
        { ...ana, from: '2026-06-01' },
      ],
      [{ ...ana, from: '2026-06-01' }],
      [{ ...ana, from: '2026-01-01' }],
    ],
    [
      { ...ana, from: '2026-03-01', until: '2026-03-31' },
      { ...ana, from: '2026-01-01', until: '2026-02-28' },
      { ...ana, from: '2026-04-01' },
    ],
  ],
  [
    'a term that is moved into a removed one adds no days',
    'people',
    [
      [
        { ...ana, from: '2026-03-01', until: '2026-03-31' },
        { ...ana, from: '2026-06-01' },
      ],
      [{ ...ana, from: '2026-06-01' }],
      [{ ...ana, from: '2026-03-10', until: '2026-03-20' }],
    ],
    [{ ...ana, from: '2026-03-01', until: '2026-03-31' }],
  ],
  [
    'an addition whose date is taken back does not apply',
    'people',
    [[], [{ ...ana, from: '2026-01-01' }], [ana]],
    [],
  ],
  [
    'an earlier end of an extension applies',
    'people',
    [[extended('2030-01-01')], [extended('2021-01-01')]],
    [extended('2021-01-01')],
  ],
  [
    'the removal of a dated extension does not apply',
    'people',
    [[extended('2030-01-01')], [{ ...ana, until: '2020-01-01' }]],
    [extended('2030-01-01')],
  ],
  [
    'the end date of an edited rule with the same id applies',
    'rules',
    [[{ ...rule, id: 'a', upTo: '1.00' }], [{ ...rule, id: 'a', until: '2026-01-01' }]],
    [{ ...rule, id: 'a', upTo: '1.00', until: '2026-01-01' }],
  ],
  ['a dated prohibition applies', 'rules', [[rule], [ban, rule]], [rule, ban]],
  ['a dated prohibition that was taken back does not', 'rules', [[rule], [ban, rule], [rule]], [rule]],
  [
    'an edit of a rule that keeps its first day is not backdated',
    'rules',
    [[{ ...rule, from: '2020-01-01', upTo: '1.00' }], [{ ...rule, from: '2020-01-01' }]],
    [{ ...rule, from: '2020-01-01', upTo: '1.00' }],
  ],
])(
  'a mandate reconstructed for a past instant takes only start, end and revocation dates from later versions: %s',
  (_, list, versions, expected) => {
    const [base, ...later] = versions.map(
      (items) => ({ cnpj: '11222333000181', name: 'A', [list]: items }) as Company,
    );
    expect(companyAsKnown(base as Company, later)[list]).toEqual(expected);
  },
);

it.each([
  ['2026-12-31', '2026-06-30', '2026-06-30'],
  [undefined, '2026-06-30', '2026-06-30'],
  ['2026-12-31', '2027-12-31', '2026-12-31'],
  ['2026-12-31', undefined, '2026-12-31'],
])(
  "a mandate reconstructed for a past day: if an instrument ending on %s is removed and re-added ending on %s, its holder's term ends on %s",
  (before, after, until) => {
    const company = { cnpj: '11222333000181', name: 'A' };
    const granting = (last?: string): Company => ({
      ...company,
      instruments: [{ id: 'p', kind: 'procuracao', until: last }],
      people: [{ ...ana, instrument: 'p' }],
    });
    const known = companyAsKnown(granting(before), [company, granting(after)]);
    expect(known.people?.map((entry) => termOf(known, entry).until)).toEqual([until]);
  },
);

it("if a removed power of attorney's id is reused, a sub-delegation that cites the id takes the new one's start date and revocation", () => {
  const company = { cnpj: '11222333000181', name: 'A' };
  const revokedAt = '2026-05-01T00:00:00.000Z';
  const known = companyAsKnown({ ...company, instruments: [{ id: 'p', kind: 'procuracao' }] }, [
    company,
    {
      ...company,
      instruments: [
        { id: 'p', kind: 'procuracao', from: '2026-01-01', revokedAt },
        { id: 'p-2', kind: 'substabelecimento', delegatedFrom: 'p' },
      ],
    },
  ]);
  expect(termOf(known, { instrument: 'p-2' })).toMatchObject({ from: '2026-01-01', revokedAt });
  expect(termOf(known, { instrument: 'p' }).revokedAt).toBeUndefined();
});
