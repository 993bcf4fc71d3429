import { expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import type { Company, Person } from '../model/schema.ts';
import { overviewOf } from './company.ts';
import { statesOf } from './ends.ts';
import { doubtOf } from './reading.ts';

const now = new Date('2026-06-15T12:00:00Z');
const ana = { cpf: cpfNumber(1), name: 'Ana', role: 'diretor' };
const company = (more: object): Company => ({
  cnpj: cnpjNumber(1),
  name: 'Aurora',
  people: [ana],
  rules: [{ power: '*', signers: [{ diretor: 1 }], needs: ['conselho'] }],
  ...more,
});
const overview = (more: object) =>
  overviewOf({ own: { content: company(more), version: 1 }, holdings: new Map(), implied: [] }, now, '');
const [approval, refusal] = [{ fact: 'conselho' }, { fact: 'conselho', holds: false }];

it.each<[string, object[], boolean]>([
  ['an approval without dates', [approval], true],
  ['an approval for today only', [{ ...approval, from: '2026-06-15', until: '2026-06-15' }], true],
  ['an expired approval', [{ ...approval, until: '2026-06-14' }], false],
  ['a future approval', [{ ...approval, from: '2026-06-16' }], false],
  ['an approval of another fact', [{ fact: 'assembleia' }], false],
  ['a refusal', [refusal], false],
  ['an approval and a refusal', [approval, refusal], false],
  ['an approval and an expired refusal', [approval, { ...refusal, until: '2026-06-14' }], true],
  ['an approval and a refusal for one contract', [approval, { ...refusal, contract: 'C1' }], true],
  ['an approval and a refusal for one power', [approval, { ...refusal, powers: ['open_account'] }], true],
  ['an approval and a refusal of small amounts', [approval, { ...refusal, upTo: '1.00' }], true],
  [
    'an approval and a refusal of the same acts',
    [approval, refusal].map((one) => ({ ...one, upTo: '1.00', powers: ['open_account'], contract: 'C1' })),
    false,
  ],
])(
  'the company overview shows a required approval as in force only if it is recorded and no current refusal covers all of it: %s',
  async (_, approvals, isOnRecord) => {
    expect((await overview({ approvals })).facts).toEqual([{ id: 'conselho', text: 'conselho', isOnRecord }]);
  },
);

it.each<[object[], string[]]>([
  [[{ ...approval, from: '2026-06-15', until: '2026-06-15' }], ['* any', '* none']],
  [[{ ...approval, until: '2026-06-14' }], []],
  [[{ ...approval, upTo: '10.00' }], ['* 1000']],
  [[{ ...approval, upTo: '10.00', powers: ['invest'] }], ['invest 1000']],
  [[{ ...approval, contract: 'C1' }], []],
  [[approval, refusal], []],
  [[approval, { ...refusal, contract: 'C1' }], []],
])('the approvals %j give a quorum for the acts and ceilings %j', async (approvals, expected) => {
  const rows = (await overview({ approvals })).signing.filter(({ outcome }) => outcome === 'quorum');

  expect(
    rows.map(({ power, amount }) => `${power ?? '*'} ${amount ? (amount.upTo ?? 'any') : 'none'}`),
  ).toEqual(expected);
});

it("both partners sign a guarantee, and anybody else needs the partners' authorisation", async () => {
  const people = [
    ana,
    { ...ana, cpf: cpfNumber(2), name: 'Bia' },
    { cpf: cpfNumber(3), name: 'Caio', role: 'procurador' },
  ];
  const signers = [{ mandatory: [cpfNumber(1), cpfNumber(2)] }, { roles: { diretor: 1 }, needs: ['sócios'] }];
  const rules = [
    { power: '*', signers: [{ diretor: 1 }, { procurador: 1 }] },
    { power: ['sign_guarantee', 'sell_real_estate', 'encumber_real_estate'], prevails: true, signers },
  ];

  const rows = (await overview({ people, rules })).signing.filter(({ power }) => power !== null);

  expect(rows).not.toEqual([]);
  for (const row of rows) {
    expect(row.combinations).toEqual([['Ana', 'Bia']]);
    expect(row.conditional).toEqual(expect.arrayContaining([['Ana'], ['Bia']]));
  }
});

it('an expiring approval is listed as a lapse, but not as a loss of signing quorum', async () => {
  const approvals = [{ ...approval, until: '2026-06-30' }];
  expect((await overview({ approvals, people: [{ ...ana, until: '2026-06-30' }] })).lapses).toMatchObject([
    { kind: 'term', losesQuorum: true },
    { kind: 'approval', name: 'conselho', losesQuorum: false },
  ]);
});

it('an expiring rule is named after the instrument that states it', async () => {
  const instruments = [{ id: 'ata', kind: 'ata', issued: '2026-01-10', until: '2026-06-30' }];
  const rules = [{ power: '*', signers: [{ diretor: 1 }], instrument: 'ata' }];

  expect((await overview({ instruments, rules })).lapses).toMatchObject([
    { kind: 'rule', what: expect.stringMatching(/^Regra de assinatura: Ata.* de 10\/01\/2026$/) },
  ]);
});

it('nobody signs for a closed company', async () => {
  expect(await overview({ active: false })).toMatchObject({ signing: [], mergedSigning: [], isWhole: true });
});

it.each([
  ['stays', 'extended'],
  ['unconfirmed', 'unconfirmed'],
  [undefined, 'expired'],
])(
  'an ended term of office whose stay-in-office setting (afterTerm) is %s is shown with the state %s',
  (afterTerm, state) => {
    const people = [{ ...ana, until: '2026-06-14', afterTerm }];
    expect(statesOf(company({ people }), now).people).toMatchObject([{ state }]);
  },
);

it.each<[Partial<Person>, string, boolean]>([
  [{ born: '2008-06-15' }, '2026-06-15T02:59:59Z', true],
  [{ born: '2008-06-15' }, '2026-06-15T03:00:00Z', false],
  [{ born: '2010-06-15', emancipated: true }, '2026-06-15T02:59:59Z', true],
  [{ born: '2010-06-15', emancipated: true }, '2026-06-15T03:00:00Z', false],
  [{ born: '2008-02-29' }, '2026-03-01T02:59:59Z', true],
  [{ born: '2008-02-29' }, '2026-03-01T03:00:00Z', false],
  [{ born: '1970-01-01', capacity: 'assisted' }, '2026-06-15T03:00:00Z', true],
])(
  'signing powers are in doubt for a minor or a person who needs legal assistance (person %j, at %s, in doubt: %s)',
  (record, at, isUncertain) => {
    expect(doubtOf({ cpf: ana.cpf, name: ana.name, ...record }, new Date(at)) !== undefined).toBe(
      isUncertain,
    );
  },
);
