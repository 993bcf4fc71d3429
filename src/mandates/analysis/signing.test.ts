import { describe, expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { openBudget } from '../model/acts.ts';
import { checkEntry } from '../model/check.ts';
import { mandateAsWritten } from '../model/powers.ts';
import { caseOf, openIds } from '../model/quorum-case.ts';
import type { Company } from '../model/schema.ts';
import { readHoldings } from '../store/records.ts';
import { namesOf } from '../view/company.ts';
import { signingTable } from './signing.ts';
import { runTask } from './tasks.ts';

const now = '2026-06-15T12:00:00Z';
const cpf = (letter: string): string => cpfNumber(letter.charCodeAt(0));
const of = (role: string, letters: string, more: object = {}) =>
  [...letters].map((name) => ({ cpf: cpf(name), name, role, ...more }));
const firms = (...numbers: number[]) =>
  numbers.map((n) => ({ cnpj: cnpjNumber(n), name: `E${n}`, role: 'sócia' }));
const signers = (...alternatives: object[]) => ({ power: '*', signers: alternatives });
const withBoard = (...alternatives: object[]) => ({ ...signers(...alternatives), needs: ['conselho'] });
const partner = signers({ sócia: 1 });

const company = (n: number, people: object[], rules: object[], more: object = {}): Company => {
  const { entry, issues } = checkEntry('companies', {
    cnpj: cnpjNumber(n),
    name: `E${n}`,
    people,
    rules,
    ...more,
  });
  expect(issues).toEqual([]);
  return entry?.content as Company;
};

const compiled = async (own: Company, others: readonly Company[] = [], idOf = openIds()) => {
  const stored = new Map([own, ...others].map((content) => [content.cnpj, { content, version: 1 }]));
  const root = { content: own, version: 1 };
  const mandate = mandateAsWritten(root, await readHoldings(root, async (cnpj) => stored.get(cnpj) ?? null));
  return { input: caseOf(mandate, now, idOf), ...namesOf([mandate], idOf) };
};

/**
 * Formats who can sign the highest amounts: the outcome, then the signer combinations, with those that need
 * an approval in parentheses.
 */
const whoSigns = async (own: Company, others: readonly Company[] = []): Promise<string> => {
  const { input, named } = await compiled(own, others);
  const row = signingTable(input, openBudget(Infinity)).findLast(({ amount }) => amount?.upTo === null);
  const words = (sets: string[][] = []) => named(sets).map((set) => set.sort().join(''));
  const conditional = words(row?.conditional).map((set) => `(${set})`);
  return [row?.outcome, ...words(row?.combinations).sort(), ...conditional.sort()].join(' ');
};

describe('conditional signers', () => {
  const officers = [...of('presidente', 'A'), ...of('tesoureiro', 'B'), ...of('vice', 'C')];
  const attorney = of('procurador', 'P', { reservations: ['Só a conta 1.'] });
  const rules = [
    signers({ presidente: 1, tesoureiro: 1 }, { procurador: 1 }),
    { ...signers({ vice: 1, tesoureiro: 1 }), needs: ['ausência'], prevails: false },
  ];

  it('lists each combination with its own conditions', async () => {
    const { input, named } = await compiled(company(1, [...officers, ...attorney], rules));
    const [row] = signingTable(input, openBudget(Infinity));
    expect(row?.subjectTo.map((one) => [named(one.combinations), one.conditions])).toEqual([
      [[['P']], [{ kind: 'reservation', text: 'Só a conta 1.' }]],
      [[['B', 'C']], [{ kind: 'fact', text: 'ausência' }]],
    ]);
  });

  it('counts a new conditional attorney as a gain', async () => {
    const { input: before } = await compiled(company(1, officers, rules));
    const { input, named } = await compiled(company(1, [...officers, ...attorney], rules));
    const { gains, rows } = runTask('impact', { input, before }, openBudget(Infinity));
    expect([named([gains]), rows[0]?.ifReviewed]).toEqual([[['P']], true]);
  });
});

describe('who signs under rules that need an approval', () => {
  const people = [...of('diretor', 'AB'), ...of('procurador', 'P')];
  const alone = signers({ diretor: 1 });

  it.each<[string, object[], string]>([
    ['nobody signs without it', [withBoard({ diretor: 2 })], 'needs_approval (AB)'],
    [
      'it lets one director sign instead of two',
      [withBoard({ diretor: 1 }), signers({ diretor: 2 })],
      'quorum AB (A) (B)',
    ],
    [
      'it lifts a prohibition',
      [alone, { power: '*', forbid: true, unless: ['conselho'] }],
      'needs_approval (A) (B)',
    ],
    [
      'it does not lift another prohibition',
      [withBoard({ diretor: 1 }), { power: '*', forbid: true }],
      'forbidden',
    ],
    [
      'it binds no rule of another period',
      [
        { ...withBoard({ diretor: 1 }), until: '2025-12-31' },
        { ...alone, from: '2026-01-01' },
      ],
      'quorum A B',
    ],
    [
      "a mandatory director's approval binds a rule that admits any director",
      [withBoard({ mandatory: [cpf('A')] }), alone],
      'needs_approval (A) (B)',
    ],
    [
      '`all` of a vacant role does not admit the same signers',
      [withBoard({ diretor: 1 }), signers({ conselheiro: 'all' }, { procurador: 1 })],
      'quorum P (A) (B)',
    ],
  ])(
    'lists who may sign outright and who may sign only with a board approval, under rules that mention that approval: %s',
    async (_, rules, expected) => {
      expect(await whoSigns(company(1, people, rules))).toBe(expected);
    },
  );

  it('lists only the approvals that applicable rules require, by their description if the company record has one', async () => {
    const rules = [
      { ...signers({ diretor: 2 }), needs: ['conselho', 'ata'] },
      { ...alone, needs: ['assembleia'], until: '2020-01-01' },
    ];
    const { input } = await compiled(company(1, people, rules, { facts: { conselho: 'aval do conselho' } }));
    expect(signingTable(input, openBudget(Infinity))[0]?.needs.sort()).toEqual(['ata', 'aval do conselho']);
  });
});

describe("who counts towards a rule's required signers", () => {
  it('a rule that requires all holders of a role also requires those whose title differs in gender or number ("da filial", "das filiais")', async () => {
    const people = [...of('diretor da filial', 'A'), ...of('diretora das filiais', 'B')];
    expect(await whoSigns(company(1, people, [signers({ 'diretor da filial': 'all' })]))).toBe('quorum AB');
  });

  it('under a rule that accepts a majority of the capital or one named person, that person can sign alone with a minority share', async () => {
    const people = [...of('sócio', 'A', { weight: 60 }), ...of('sócio', 'B', { weight: 40 })];
    const rule = signers({ sócio: { weight: 'majority' } }, { mandatory: [cpf('B')] });
    expect(await whoSigns(company(1, people, [rule]))).toBe('quorum A B');
  });

  it('a company that is a mandatory signer signs through the representatives in its own mandate', async () => {
    const holding = company(2, of('diretor', 'HI'), [signers({ diretor: 2 })]);
    expect(await whoSigns(company(1, firms(2), [signers({ mandatory: [cnpjNumber(2)] })]), [holding])).toBe(
      'quorum HI',
    );
  });

  it('a mandatory signer whose grant was never in force cannot sign, even as a director of a holding company', async () => {
    const never = of('diretor', 'A', { from: '2026-02-01', revokedAt: '2026-01-01T00:00:00Z' });
    const holding = company(2, of('diretor', 'A'), [signers({ diretor: 1 })]);
    const own = company(1, [...never, ...firms(2)], [signers({ mandatory: [cpf('A')] })]);
    expect(await whoSigns(own, [holding])).toBe('nobody');
  });

  it('a person who represents two corporate shareholders can sign for either, but cannot alone meet a rule that requires both', async () => {
    const others = [
      company(2, firms(4), [partner]),
      company(3, firms(4), [partner]),
      company(4, of('diretor', 'K'), [signers({ diretor: 1 })]),
    ];
    expect(await whoSigns(company(1, firms(2, 3), [partner]), others)).toBe('quorum K');
    expect(await whoSigns(company(1, firms(2, 3), [signers({ sócia: 2 })]), others)).toBe('nobody');
  });
});

describe('a company with more holding companies than the lookup limit', () => {
  const numbers = Array.from({ length: 21 }, (_, index) => 10 + index);
  const vacant = numbers.map((n) => company(n, [], []));
  const last = numbers.at(-1) as number;
  const ruleFor = (n: number) => ({ ...signers({ diretor: 1 }), for: cnpjNumber(n) });

  it('an order needs a review if its only possible signer is in a holding company beyond the maximum number of holdings that are looked up', async () => {
    const holding = company(last, of('diretor', 'H'), [signers({ diretor: 1 })]);
    expect(await whoSigns(company(1, firms(...numbers), [partner]), [...vacant, holding])).toBe(
      'needs_review',
    );
  });

  it('nobody signs through a closed company that represents a holding, even if that holding is beyond the maximum number that are looked up', async () => {
    const others = [
      ...vacant,
      company(10, firms(last), [ruleFor(last)]),
      company(last, [...firms(2), ...of('diretor', 'K')], [partner, ruleFor(2)]),
      company(2, [], [], { active: false }),
    ];
    expect(await whoSigns(company(1, firms(...numbers), [partner]), others)).toBe('nobody');
  });
});

it('an analysis that runs out of time is marked incomplete', async () => {
  const rules = [signers({ diretor: 1 })];
  const { input: before } = await compiled(company(1, of('diretor', 'A'), rules));
  const { input } = await compiled(company(1, of('diretor', 'AB'), rules));
  expect(runTask('impact', { input, before }, openBudget(-1)).isWhole).toBe(false);
  expect(runTask('overview', { input, ends: [] }, openBudget(-1))).toMatchObject({
    rows: [],
    isWhole: false,
  });
});

it('a clause that is left to a reviewer draws a warning, and no error', async () => {
  const clause = { power: 'sign_guarantee', forbid: true, review: true, text: 'Só no interesse social.' };
  const { input } = await compiled(company(1, of('diretor', 'A'), [signers({ diretor: 1 }), clause]));

  const found = runTask('lint', { input }, openBudget(10_000)).map((one) => `${one.severity} ${one.code}`);
  expect([...new Set(found)]).toEqual(['warning unread_restriction']);
});

it('names who enters as signing becomes joint, and who leaves as it ceases to be', async () => {
  const idOf = openIds();
  const [alone, joint] = await Promise.all([
    compiled(company(1, of('sócia', 'AB'), [partner]), [], idOf),
    compiled(company(1, of('sócia', 'AC'), [signers({ sócia: 'all' })]), [], idOf),
  ]);
  const impact = (from: typeof alone, to: typeof alone) =>
    runTask('impact', { before: from.input, input: to.input }, openBudget(Infinity));

  expect(joint.named([impact(alone, joint).gains])).toEqual([['C']]);
  expect(joint.named([impact(joint, alone).loses])).toEqual([['C']]);
});
