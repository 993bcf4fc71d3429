// @module-tag slow

import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type ChangingDesk,
  openChangingDesk,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { confirmed } from '../../../test/services/builders/confirmed.ts';
import { cnpjNumber } from '../../../test/services/builders/document-numbers.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';
import { headOfficeOf } from '../../shared/cpf-cnpj.ts';
import type { ChangeView } from '../changes/schema.ts';
import { readContacts } from '../source/people.ts';
import type { Conversion } from './conversion.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk();
});
afterAll(() => desk.close());

const officers = [representative('A', 'presidente'), representative('B', 'tesoureiro')];
const ambiguous = [
  { power: '*', from: '2020-01-01', signers: [{ presidente: 1 }, { tesoureiro: 2 }] },
  { power: 'sign_credit_contract', from: '2020-01-01', signers: [{ presidente: 1, tesoureiro: 1 }] },
];

const isListed = async (cnpj: string): Promise<boolean> =>
  (await desk.mandates(['worklist', '--json'])).stdout.includes(cnpj);

it('storing what `convert` prints leaves a signed order alone, and keeps the signatures of an open one', async () => {
  const record = await desk.company(officers, ambiguous);
  const { cnpj } = record;
  await desk.store(confirmed(record));
  const [signed, open] = [await desk.orderFor(cnpj), await desk.orderFor(cnpj)];
  await desk.sign(signed, 'A');
  await desk.sign(open, 'B');
  await desk.store(record);
  expect(await isListed(cnpj)).toBe(true);

  const { stdout, stderr } = await desk.mandates(['convert', cnpj]);
  expect(stderr).toContain('can no longer sign: A');
  expect(await desk.apply(stdout)).toMatchObject({
    stdout: expect.stringContaining('1 changed'),
    stderr: expect.stringMatching(
      /^Empresa 1: warning: rules\[0]: alternative a2 of rule regra-1 requires 2 people of group tesoureiro, which has 1 at \S+Z\n$/,
    ),
  });
  await desk.settle();

  expect(await desk.read(signed)).toMatchObject({ state: 'signed', contradicted: false });
  expect(combinationsOf(await desk.orderFor(cnpj))).toEqual(['A + B']);
  expect((await desk.sign(open, 'A')).state).toBe('signed');
  expect(await isListed(cnpj)).toBe(false);
});

it("an attorney's signature still counts after the conversion", async () => {
  const { cnpj } = await desk.company(
    [...officers, ...[...'PQ'].map((letter) => representative(letter, 'procurador', { instrument: 'p' }))],
    [
      ambiguous[0] as object,
      { power: 'sign_credit_contract', instrument: 'p', signers: [{ procurador: 2 }] },
    ],
    { instruments: [{ id: 'p', kind: 'procuracao', issued: '2024-01-01', grantedBy: [officers[0]?.cpf] }] },
  );
  const order = await desk.orderFor(cnpj);
  await desk.sign(order, 'P');

  await desk.apply((await desk.mandates(['convert', cnpj])).stdout);
  await desk.settle();
  expect((await desk.sign(order, 'Q')).state).toBe('signed');
});

it('lists the differences for branches and represented companies, to staff only', async () => {
  const branch = { cnpj: cnpjNumber(50, 2), name: 'Filial' };
  const head = { cnpj: headOfficeOf(branch.cnpj), name: 'Matriz', people: officers, rules: ambiguous };
  const people = [{ cnpj: head.cnpj, name: 'Matriz', role: 'controladora' }];
  await desk.store(head, branch, {
    cnpj: cnpjNumber(51),
    name: 'Controlada',
    people,
    rules: [{ power: '*', allow: [{ controladora: 1 }] }],
  });

  const get = async (cnpj: string, as: string) =>
    desk.call<Conversion>('GET', `/v1/mandates/companies/${cnpj}/conversion`, { as });
  const staff = await desk.own('mandates:read');
  const { body } = await get(head.cnpj, staff);
  expect(body.differences.map(({ name, loses }) => `${name} ${loses}`)).toEqual([
    'Matriz A',
    'Controlada A',
    'Filial A',
  ]);
  expect((await get(cnpjNumber(99), staff)).status).toBe(404);
  expect((await get(head.cnpj, await desk.own('orders:read'))).status).toBe(403);
});

it('a company stays on the work list until a second person approves the confirmation', async () => {
  const record = await desk.company(officers, ambiguous);
  const { confirmedReadings } = confirmed(record) as { confirmedReadings?: string[] };
  const author = await desk.own('mandates:read mandates:write mandates:approve');
  const { body: change } = await desk.call<ChangeView>('POST', '/v1/mandates/changes', {
    as: author,
    body: { reason: 'Conferido', records: { companies: [{ ...record, confirmedReadings }] } },
  });
  expect(JSON.stringify(change)).toContain('confirmed by this change');

  const approve = (as: string) =>
    desk.call('POST', `/v1/mandates/changes/${change.id}/approve`, { as, body: { digest: change.digest } });
  expect((await approve(author)).status).toBe(403);
  expect((await desk.mandates(['worklist'])).stdout).toMatch(
    new RegExp(`${record.name}.*mais uma forma de assinar ou uma restrição`),
  );
  expect((await approve(await desk.token('*', 'mandates:read mandates:approve'))).status).toBe(200);
  expect(await isListed(record.cnpj)).toBe(false);
});

it('a contract that is stored before it starts leaves the earlier one in force', async () => {
  const under = (letter: string, issued: string) => ({
    instruments: [{ id: 'contrato', kind: 'contrato_social', issued }],
    people: [representative(letter, 'administrador', { instrument: 'contrato' })],
    rules: [
      { power: '*', [letter === 'X' ? 'signers' : 'allow']: [{ administrador: 1 }], instrument: 'contrato' },
    ],
  });
  const [old, next] = [under('X', '2020-01-01'), under('Y', '2090-07-01')];
  const record = await desk.company(old.people, old.rules, old);
  const earlier = await desk.orderFor(record.cnpj);
  await desk.store({ ...record, ...next });

  expect(combinationsOf(await desk.orderFor(record.cnpj))).toEqual(['X']);
  expect((await desk.sign(earlier, 'X')).state).toBe('signed');
  const asked = { documents: old.people.map(({ cpf }) => cpf), companies: [record.cnpj] };
  expect(await readContacts(desk.db, asked)).toMatchObject([{ email: 'x@empresa.example' }]);

  const show = async (day: string) =>
    (await desk.mandates(['show', record.cnpj, '--at', day])).stdout.match(/^ {2}\w$/gm);
  expect([await show('2090-06-30'), await show('2090-07-01')]).toEqual([['  X'], ['  Y']]);
});
