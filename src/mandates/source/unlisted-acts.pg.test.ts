// @module-tag slow
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { domains } from '../../../sandbox/areas.ts';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { type CommandRun, runCommand } from '../../../test/services/builders/command-line.ts';
import { withActsConfirmed } from '../../../test/services/builders/confirmed.ts';
import { cnpjNumber } from '../../../test/services/builders/document-numbers.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';
import { register } from '../cli.ts';

// A `domains` system that has its own keys for acts.
const poderes = ['P10', 'P20', 'P30'].map((key) => ({ poder_id: key, nome_poder: `Ato ${key}` }));
const service = createServer((_, response) => {
  response
    .writeHead(200, { 'content-type': 'application/json' })
    .end(JSON.stringify({ ...domains, poderes }));
});

let desk: ChangingDesk;
let settings: Record<string, string>;
beforeAll(async () => {
  await once(service.listen(0, '127.0.0.1'), 'listening');
  settings = {
    PARTNERS_URL: `http://127.0.0.1:${(service.address() as AddressInfo).port}`,
    MANDATES_SERVE: 'parameters,powers,people,registry,notifications',
  };
  desk = await openChangingDesk(settings);
});
afterAll(async () => {
  await desk.close();
  service.close().closeAllConnections();
});

/** Runs `mandates apply` with the desk's settings, under which a record may name the partner's keys. */
const applyWithPartner = (file: object): Promise<CommandRun> =>
  runCommand(register, ['mandates', 'apply', '-'], {
    pool: desk.db,
    env: { ...settings, LASTRO_HOME: desk.home },
    stdin: JSON.stringify(file),
  });

const directors = [representative('A', 'diretor'), representative('B', 'diretor')];
const anyDirector = { power: '*', allow: [{ diretor: 1 }] };
const loansNeedTwo = { power: 'sign_credit_contract', require: [{ diretor: 2 }] };
const noGuarantees = { power: 'sign_guarantee', forbid: true };

it.for([
  ['a requirement', [anyDirector, loansNeedTwo], {}],
  ['a prohibition', [anyDirector, noGuarantees], {}],
  ['an exception', [{ ...anyDirector, exceptPowers: ['sign_guarantee'] }], {}],
  ['a doubt', [anyDirector], { confirmedReadings: undefined }],
] as const)(
  "an order for a partner's unlisted act waits for a reviewer if the record has %s about a built-in act",
  async ([, rules, more]) => {
    const { cnpj } = await desk.company(directors, [...rules], more);

    expect((await desk.orderFor(cnpj, { power: 'P20' })).state).toBe('needs_review');
  },
);

it('a reviewer can confirm that the unlisted act is another one', async () => {
  const { cnpj } = await desk.company(directors, [anyDirector, noGuarantees]);
  const order = await desk.orderFor(cnpj, { power: 'P30' });

  await desk.answerAll(order, 'holds');

  await expect
    .poll(async () => (await desk.read(order)).state, { timeout: 30_000 })
    .toBe('awaiting_signatures');
});

it("a record that names only the partner's acts needs no reviewer", async () => {
  const cnpj = cnpjNumber(900);
  const rules = [anyDirector, { ...noGuarantees, power: 'P20' }];
  await applyWithPartner({
    companies: [withActsConfirmed({ cnpj, name: 'Farol', people: directors, rules })],
  });

  expect((await desk.orderFor(cnpj, { power: 'P30' })).state).toBe('awaiting_signatures');
  expect((await desk.orderFor(cnpj, { power: 'P20' })).state).toBe('refused');
});

it('a listed act meets the restrictions of the built-in act that it also is', async () => {
  await desk.apply({ powers: [{ key: 'P10', name: 'Empréstimo', alsoIs: ['sign_credit_contract'] }] });
  const { cnpj } = await desk.company(directors, [anyDirector, loansNeedTwo]);

  expect(combinationsOf(await desk.orderFor(cnpj, { power: 'P10' }))).toEqual(['A + B']);
});

it("an individual's attorney cannot sign an unlisted act unreviewed if a rule singles out a built-in act", async () => {
  const document = cpfOfLetter('J');
  const civil = { born: '1960-04-03', maritalStatus: 'single' };
  const grantor = {
    ...civil,
    cpf: document,
    name: 'J',
    instruments: [{ id: 'p1', kind: 'procuracao', powers: ['P30', 'sign_credit_contract'] }],
    people: ['L', 'M'].map((letter) => representative(letter, 'procurador', { instrument: 'p1' })),
    rules: [{ instrument: 'p1', power: 'sign_credit_contract', require: [{ procurador: 2 }] }],
  };
  await applyWithPartner({ people: [grantor] });

  const order = await desk.orderFor(document, { power: 'P30', requester: { type: 'person', document } });

  expect(combinationsOf(order)).toEqual(['J']);
});
