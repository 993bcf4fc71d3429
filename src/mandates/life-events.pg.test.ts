// @module-tag slow

import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  reasonsOf,
  representative,
} from '../../test/services/builders/changing-desk.ts';
import { withActsConfirmed } from '../../test/services/builders/confirmed.ts';
import { isDecided } from '../../test/services/builders/desk.ts';
import { cnpjNumber } from '../../test/services/builders/document-numbers.ts';
import { combinationsOf } from '../../test/services/builders/mandates.ts';
import type { OrderView } from '../orders/view/view.ts';
import { analyseCompanies } from './worklist/analyse-companies.ts';
import { operator, withWorkList } from './worklist/work-list.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk();
  await desk.parts.jobs.unschedule('mandate-work-list', '');
});
afterAll(() => desk.close());

let companies = 100;
const recordOf = (people: object[], rules: object[], more: object = {}) =>
  withActsConfirmed({
    cnpj: cnpjNumber(++companies),
    name: `Empresa ${companies}`,
    people,
    rules,
    ...more,
  });
const warningsOf = async (record: object): Promise<string> =>
  (await desk.apply({ companies: [record] })).stderr;
const textOf = ({ parties }: OrderView): string => JSON.stringify(parties[0]?.presentation);

const workOf = async (
  { cnpj }: { cnpj: string },
  name: 'waiting' | 'quorum' | 'lapses' = 'waiting',
): Promise<string> => {
  const now = new Date();
  await analyseCompanies({
    db: desk.db,
    clock: () => now,
    onFailure: (_, error) => expect.unreachable(String(error)),
  });
  const { items } = await withWorkList(desk.db, { now, days: 30, reader: operator }, (list) =>
    list.page(name, undefined, 100),
  );
  return items.flatMap(({ company, what }) => (company?.cnpj === cnpj ? what : [])).join('\n');
};

const anyAdministrator = { power: '*', allow: [{ administrador: 1 }] };
const allPartners = { power: 'sign_guarantee', require: [{ sócio: 'all' }] };
const guarantee = { power: 'sign_guarantee' };
const left = { until: '2020-11-30' };

it("a reviewer decides whether two partners are all, while the third one's quotas have no holder", async () => {
  const record = recordOf(
    [
      representative('L', 'sócio-administrador', { weight: 50 }),
      representative('M', 'sócio', { weight: 30 }),
      representative('N', 'sócio', { weight: 20, ...left }),
    ],
    [anyAdministrator, allPartners],
  );
  expect(await warningsOf(record)).toMatch(/^.*from 2020-12-01, some quotas .* have no holder.*\n$/);
  expect(await workOf(record)).toContain('quem fica com as quotas');

  const order = await desk.orderFor(record.cnpj, guarantee);
  expect(order.waiting?.reason).toBe('needs_review');
  expect(textOf(order)).toContain('quotas sem titular');

  await desk.answerAll(order, 'holds');
  expect(combinationsOf(await desk.until(order.orderKey, isDecided, { as: await desk.own() }))).toEqual([
    'L + M',
  ]);
});

it('a board that shrank is reported by apply, the work list and the order, until its number is fixed or confirmed', async () => {
  const board = (term: object) => [
    representative('A', 'diretor', term),
    representative('B', 'diretor', term),
    representative('C', 'diretor'),
  ];
  const record = recordOf(board({ until: '2098-12-31' }), [{ power: '*', allow: [{ diretor: 'majority' }] }]);
  expect(await warningsOf(record)).toMatch(
    /from 2099-01-01, fewer people sign .* without A, B.* write \{ diretor: 2 \}/,
  );
  expect(await workOf(record)).toContain('A partir de 01/01/2099');
  expect(textOf(await desk.orderFor(record.cnpj))).not.toContain('menos pessoas');

  const shrunk = { ...record, people: board(left) };
  const [, code] = /add (c\w+) to/.exec(await warningsOf(shrunk)) ?? [];
  expect(textOf(await desk.orderFor(record.cnpj))).toContain('a regra pedia 2 assinaturas e agora pede 1');

  expect(
    await warningsOf({ ...shrunk, confirmedReadings: [...Reflect.get(record, 'confirmedReadings'), code] }),
  ).toContain('confirmed by this change');
  expect(await workOf(record)).toBe('');

  await desk.store({ ...shrunk, rules: [{ power: '*', allow: [{ diretor: 2 }] }] });
  expect((await desk.orderFor(record.cnpj)).verdict).toBe('no_quorum');
});

it('a partner who also runs the holding signs for both', async () => {
  const holding = await desk.company([representative('O', 'administrador')], [anyAdministrator]);
  const record = recordOf(
    [
      { cnpj: holding.cnpj, name: holding.name, role: 'sócio', weight: 70 },
      representative('O', 'sócio-administrador', { weight: 30 }),
    ],
    [anyAdministrator, { ...guarantee, require: [{ sócio: { weight: '3/4' } }] }],
  );

  expect(await warningsOf(record)).toBe('');
  expect((await desk.sign(await desk.orderFor(record.cnpj, guarantee), 'O')).signingState).toBe('signed');
});

it.each([[[]], [[{ power: 'open_account', allow: [{ sócio: 1 }] }]]])(
  "a refusal because of a holding's own ban names the field that lets it consent, beside the rules %j",
  async (more) => {
    const holding = await desk.company(
      [representative('P', 'administrador')],
      [anyAdministrator, { ...guarantee, forbid: true }],
    );
    const [seat, own] = [
      { cnpj: holding.cnpj, name: holding.name, role: 'sócio' },
      representative('O', 'sócio-administrador'),
    ];
    const record = await desk.company([seat, own], [anyAdministrator, allPartners, ...more]);
    expect(textOf(await desk.orderFor(record.cnpj, guarantee))).toMatch(/no_quorum.*onlyConsents: true/);

    await desk.store({ ...record, people: [{ ...seat, onlyConsents: true }, own] });
    const order = await desk.orderFor(record.cnpj, guarantee);
    expect(combinationsOf(order)).toEqual(['O + P']);
    expect((await desk.sign(order, 'OP')).signingState).toBe('signed');
  },
);

it('apply prints each warning of a dry run, and says how to keep the old board until the new one takes office', async () => {
  const elected = { id: 'new', kind: 'ata', issued: '2020-12-15', replaces: ['old'] };
  const old = { id: 'old', kind: 'ata', issued: '2019-11-10' };
  const record = recordOf(
    [
      representative('R', 'diretor', { instrument: 'old' }),
      representative('T', 'diretor', { instrument: 'new', from: '2099-01-01' }),
    ],
    [{ power: '*', allow: [{ diretor: 1 }] }],
    { instruments: [old, elected] },
  );
  const { stdout } = await desk.apply({ companies: [record] }, '--dry-run');
  const previewed = [...stdout.matchAll(/^ {2}(?:warning|error): (?:\S+: )?(.*?)(?: at \S+Z)?$/gm)]
    .map(([, text = '']) => text)
    .filter((text) => !text.startsWith('confirmed by this change'));

  const printed = await warningsOf(record);
  expect(previewed.length).toBeGreaterThan(1);
  for (const text of previewed) expect(printed.split(text), text).toHaveLength(2);
  expect(printed).toContain('add "from: 2099-01-01" to "new"');

  expect(await warningsOf({ ...record, instruments: [old, { ...elected, from: '2099-01-01' }] })).toBe('');
  expect(combinationsOf(await desk.orderFor(record.cnpj))).toEqual(['R']);
});

it('somebody whose record states a death signs nothing more, is not in force, and still counts towards all', async () => {
  const { cnpj } = await desk.company(
    [...'UV'].map((name) => representative(name, 'administrador')),
    [{ power: '*', allow: [{ administrador: 'all' }] }],
  );
  const [signed, open] = [await desk.sign(await desk.orderFor(cnpj), 'UV'), await desk.orderFor(cnpj)];
  expect(await workOf({ cnpj }, 'quorum')).toBe('');
  const { stderr } = await desk.apply({ people: [{ cpf: cpfOfLetter('U'), name: 'U', deceased: true }] });
  await desk.settle();
  expect(stderr).toMatch(/U no longer signs for Empresa .* end their entries/);
  expect((await desk.mandates(['show', cnpj])).stdout).toContain('U (administrador) has died');
  expect(await workOf({ cnpj }, 'quorum')).toContain('Ninguém pode assinar hoje');

  const refused = await desk.orderFor(cnpj);
  expect(refused.parties[0]?.presentation).toMatchObject({ verdict: 'no_quorum', remedies: [] });
  expect(textOf(refused)).toContain('Consta falecimento');
  expect((await desk.sign(open, 'UV')).signingState).not.toBe('signed');
  expect(reasonsOf(await desk.read(signed))).toEqual([null, null]);

  const { states, mergedSigning } = JSON.parse((await desk.mandates(['show', cnpj, '--json'])).stdout);
  expect(states.people).toMatchObject([{ state: 'revoked', isDeceased: true }, { state: 'in_force' }]);
  expect(mergedSigning).toMatchObject([{ outcome: 'nobody' }]);
});

it('an officer who signs nothing and a vacant attorney draw no warning, but another spelling of a role does', async () => {
  const officers = [
    representative('A', 'diretor'),
    representative('B', 'diretor'),
    representative('C', 'secretário'),
  ];
  const [two, withAttorney] = [{ diretor: 2 }, { diretor: 1, procurador: 1 }];
  const allow = (...alternatives: object[]) => ({ power: '*', allow: alternatives });

  expect(await warningsOf(recordOf(officers, [allow(two, withAttorney)]))).toBe('');
  expect(await warningsOf(recordOf(officers, [allow(two), allow(withAttorney)]))).toBe('');
  expect(await warningsOf(recordOf([representative('A', 'síndica')], [allow({ síndico: 1 })]))).toMatch(
    /"síndica".*"síndico"/,
  );
  expect(await warningsOf(recordOf([...officers, representative('D', 'dirteor')], [allow(two)]))).toMatch(
    /"dirteor".*"diretor"/,
  );
});

it('an old file names the revocations that it keeps, also beyond the previewed records, but a new appointment is silent', async () => {
  const revoked = { revokedAt: '2020-12-01T13:00:00.000Z' };
  const paper = { id: 'a', kind: 'ata' };
  const [stays, leaves] = [
    representative('A', 'administrador'),
    representative('E', 'administrador', { instrument: 'a' }),
  ];
  const old = recordOf([stays, leaves], [anyAdministrator], { instruments: [paper] });
  const warning = /^.*the revocation of ("a"|E) stays on record; to lift it, write "revokedAt: false"\n$/;

  await desk.store({ ...old, instruments: [{ ...paper, ...revoked }] });
  const platforms = Array.from({ length: 20 }, (_, n) => ({ key: `canal${n}`, name: `Canal ${n}` }));
  expect((await desk.apply({ platforms, companies: [old] })).stderr).toMatch(warning);

  const people = [stays, { ...leaves, ...revoked }];
  await desk.store({ ...old, instruments: [{ ...paper, revokedAt: false }], people });
  expect(await warningsOf({ ...old, people: [...people, { ...leaves, from: '2021-01-01' }] })).toBe('');
  expect(await warningsOf(old)).toMatch(warning);
});

it('a departed president draws one warning, which names the office', async () => {
  const rules = ['issue_cheque', 'open_account'].map((power) => ({ power, allow: [{ presidente: 1 }] }));
  const record = await desk.company([representative('P', 'presidente')], rules);

  expect(await warningsOf({ ...record, people: [representative('P', 'presidente', left)] })).toMatch(
    /^.*rules\[0], rules\[1]: nobody is "presidente".*\n$/,
  );
});

it("the work list names a holding and its subsidiary while the holding's only administrator is suspended", async () => {
  const people = (suspended: boolean) => [
    representative('W', 'sócio-administrador', left),
    representative('Y', 'administrador', { suspended }),
  ];
  const holding = await desk.company(people(true), [anyAdministrator]);
  const subsidiary = await desk.company(
    [{ cnpj: holding.cnpj, name: holding.name, role: 'sócio' }],
    [{ power: '*', allow: [{ sócio: 1 }] }],
  );

  for (const one of [holding, subsidiary])
    expect(await workOf(one, 'quorum')).toContain('Ninguém pode assinar hoje');
  expect(await workOf(holding, 'lapses')).toBe('');

  await desk.store({ ...holding, people: people(false) });
  expect(await workOf(subsidiary, 'quorum')).toBe('');
});
