// @module-tag slow
// @module-tag extended
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ageOrders, archiveDesk } from '../../test/archive/desk-archive.ts';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  representative as p,
  reasonsOf,
} from '../../test/services/builders/changing-desk.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { cnpjNumber } from '../../test/services/builders/document-numbers.ts';
import { combinationsOf } from '../../test/services/builders/mandates.ts';
import { pdfOf } from '../../test/services/builders/presented.ts';
import { publicJwks } from '../platform/security/signing-keys.ts';
import { loadCommands } from '../quorum/cli.ts';
import type { OrderView } from './view/view.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk();
});
afterAll(() => desk.close());

const [ccb, mortgage] = ['issue_credit_note', 'encumber_real_estate'];
const secured = { power: ccb, furtherActs: [{ power: mortgage }] };
const anyAdministrator = { power: '*', allow: [{ administrador: 1 }] };
const noGuarantees = { power: 'sign_guarantee', forbid: true };
const area = { id: 'JUR01', name: 'Jurídico', notify: false };

/** A or B signs, but real estate needs the partners A and C. */
const ltda = () =>
  desk.company(
    [p('A', 'sócio-administrador'), p('B', 'administrador'), p('C', 'sócio')],
    [anyAdministrator, noGuarantees, { power: mortgage, require: [{ sócio: 'all' }] }],
  );

const invited = ({ parties }: OrderView) =>
  parties.map(({ people }) =>
    people
      .flatMap(({ name, signer }) => (signer ? name : []))
      .sort()
      .join(''),
  );

const verify = async (content: object) => {
  const jwks = join(desk.home, 'jwks.json');
  await writeFile(jwks, JSON.stringify(publicJwks(desk.parts.keys)));

  const { register } = await loadCommands('verify');
  const stdin = Buffer.isBuffer(content) ? content : JSON.stringify(content);
  const { stdout } = await runCommand(register, ['quorum', 'verify', '-', '--json', '--jwks', jwks], {
    pool: desk.db,
    stdin,
  });
  return JSON.parse(stdout) as object;
};

it('asks those who can sign every act, and is signed only when they all have', async () => {
  const { cnpj } = await ltda();
  const order = await desk.orderFor(cnpj, secured);
  expect([invited(order), combinationsOf(order), order.combinations]).toEqual([['AC'], ['A + C'], 1]);
  expect(order.furtherActs).toEqual([{ power: mortgage, party: cnpj }]);
  expect(order.parties[0]?.presentation.headline).toMatch(/A e C/);

  const { rows } = await desk.db.query('SELECT corpo::json FROM mensagens WHERE envelope_id = $1', [
    order.orderKey,
  ]);
  expect(rows[0].corpo.parties).toMatchObject([
    {
      combinations: order.parties[0]?.combinations,
      acts: [{ power: ccb }, { power: mortgage, furtherAct: 0 }],
    },
  ]);

  const partial = await desk.sign(order, 'A');
  expect([partial.state, partial.progress?.missingText]).toEqual(['awaiting_signatures', 'C']);
  expect(partial.signing?.missing).toEqual([{ party: 0, anyOf: [[partial.progress?.missing[0]?.[0]?.id]] }]);

  const signatures = [{ document: cpfOfLetter('C'), signedAt: new Date(), parties: [cnpj] }];
  const { body } = await desk.post(order, 'signatures', { signatures });
  expect([body.state, reasonsOf(body), body.signing?.signatures[1]?.parties]).toEqual([
    'signed',
    [null, null],
    [cnpj],
  ]);
});

it('is verified offline only with every act, also from the archive', async () => {
  const signed = await desk.sign(await desk.orderFor((await ltda()).cnpj, secured), 'AC');
  await ageOrders(desk.db, [signed.orderKey]);
  await archiveDesk(desk);
  const order = await desk.read(signed);
  expect(order).toMatchObject({ archivedAt: expect.any(String), parties: signed.parties });

  const act = { status: 'verified', certificate: { certificateVersion: 2 } };
  for (const file of [order, await pdfOf(desk, order.orderKey, await desk.own())])
    expect(await verify(file)).toMatchObject({ status: 'verified', parties: [act, act] });

  const parties = order.parties.map(({ acts: _, ...first }) => first);
  expect(await verify({ ...order, parties })).toMatchObject({ code: 'missing_act' });
});

it('goes on hold when only the further act loses its quorum, and reopens', async () => {
  const company = await ltda();
  const order = await desk.orderFor(company.cnpj, secured);
  await desk.store({ ...company, rules: [anyAdministrator, { power: mortgage, forbid: true }] });

  const held = await desk.read(order);
  expect(held).toMatchObject({ state: 'on_hold', parties: [{ verdict: 'no_quorum', combinations: [] }] });
  expect(held.presentation.headline).toMatch(/^Onerar imóvel: /);
  expect(held.signing?.otherDecisions).toMatchObject([{ party: 0 }, { party: 0, furtherAct: 0 }]);

  await desk.store(company);
  expect((await desk.sign(order, 'AC')).state).toBe('signed');
});

it('refuses named signers who are enough for the first act only', async () => {
  const order = await desk.orderFor((await ltda()).cnpj, { ...secured, signers: [cpfOfLetter('A')] });
  expect([order.failureReason, invited(order)]).toEqual(['signers_not_enough', ['']]);
});

it("reviews each act on its own: the loan's approval does not cover the mortgage", async () => {
  const rules = [anyAdministrator, { power: [ccb, mortgage], forbid: true, unless: ['conselho'] }];
  const { cnpj } = await desk.company([p('A', 'administrador')], rules, {
    approvals: [{ fact: 'conselho', powers: [ccb], until: '2099-12-31' }],
  });
  const order = await desk.orderFor(cnpj, secured);

  const as = await desk.token('*', 'orders:review orders:read');
  const question = { kind: 'fact', party: 0, furtherAct: 0, fact: 'conselho' };
  expect((await desk.call('GET', `/v1/orders/${order.orderKey}/review`, { as })).body).toMatchObject({
    questions: [question],
  });

  const answer = async (change: object) => {
    const settlements = [{ ...question, outcome: 'holds', ...change }];
    return (
      await desk.post(order, 'review', { reason: 'Conferido na ata.', evidence: 'Ata 1', settlements }, as)
    ).status;
  };
  for (const wrong of [{ furtherAct: undefined }, { furtherAct: 1 }, { party: 1, furtherAct: undefined }])
    expect(await answer(wrong)).toBe(422);
  expect(await answer({})).toBe(202);

  const reviewed = await desk.until(order.orderKey, ({ waiting }) => waiting === null, { as });
  expect(reviewed.verdict).toBe('quorum');
  expect(await verify(await pdfOf(desk, order.orderKey, as))).toMatchObject({
    status: 'verified',
    document: { reviews: 1 },
  });
});

it("takes a mortgage for a guarantee unless it secures the requester's own debt", async () => {
  const { cnpj } = await ltda();
  const verdictOf = async (change: object) =>
    (await desk.orderFor(cnpj, { power: mortgage, ...change })).verdict;
  expect(await verdictOf({})).toBe('undetermined');
  expect(await verdictOf({ furtherActs: [{ power: ccb }] })).toBe('undetermined');
  expect(await verdictOf({ securesOwnDebt: true })).toBe('quorum');
  expect(await verdictOf({ ...secured, securesOwnDebt: false })).toBe('no_quorum');

  await desk.apply({ areas: [{ ...area, securesOwnDebt: true }] });
  expect(await verdictOf({})).toBe('quorum');
  expect(await verdictOf({ securesOwnDebt: false })).toBe('no_quorum');
  expect(await verdictOf({ ...secured, power: 'close_fx_contract' })).toBe('undetermined');
  await desk.apply({ areas: [area] });

  const guarantors = [{ type: 'company', document: cnpj }];
  const order = await desk.orderFor((await ltda()).cnpj, {
    securesOwnDebt: true,
    guarantors,
    furtherActs: [{ power: mortgage, party: cnpj }],
  });
  expect(order.parties[1]?.acts?.[1]).toMatchObject({ power: mortgage, failureReason: 'forbidden' });
});

it("asks the spouse for a person's mortgage, although not for the aval", async () => {
  const married = (one: string, other: string) => ({
    cpf: cpfOfLetter(one),
    name: one,
    born: '1970-01-01',
    maritalStatus: 'married',
    spouse: cpfOfLetter(other),
  });
  await desk.apply({ people: [married('M', 'N'), married('N', 'M')] });
  const { cnpj } = await ltda();
  const aval = { power: ccb, guarantors: [{ type: 'person', document: cpfOfLetter('M') }] };
  expect(invited(await desk.orderFor(cnpj, aval))).toEqual(['AB', 'M']);

  const order = await desk.orderFor(cnpj, {
    ...aval,
    furtherActs: [{ power: mortgage, party: cpfOfLetter('M') }],
  });
  expect(invited(order)).toEqual(['AB', 'MN']);
  expect(order.parties[1]?.presentation.rule).toContain('art. 1.647, I)');
  expect((await desk.sign(order, 'AM')).state).toBe('awaiting_signatures');
  expect((await desk.sign(order, 'N')).state).toBe('signed');
});

it.each([{}, { powers: [ccb] }])('charges a limit per period once for three acts: %o', async (scope) => {
  const limits = [{ per: 'month', upTo: '100.00', ...scope }];
  const { cnpj } = await desk.company([p('A', 'administrador', { limits })], [anyAdministrator]);
  const furtherActs = [{ power: mortgage }, { power: 'sell_real_estate' }];

  const verdicts = [];
  for (const amountCents of [6_000, 4_001, 4_000])
    verdicts.push((await desk.orderFor(cnpj, { power: ccb, furtherActs, amountCents })).verdict);
  expect(verdicts).toEqual(['quorum', 'no_quorum', 'quorum']);
});

it('is signed by a set that a shortened list leaves out', async () => {
  const people = [...'ABCDEFGHIJKL'].map((name) => p(name, 'administrador'));
  const { cnpj } = await desk.company(people, [
    anyAdministrator,
    { power: mortgage, require: [{ administrador: 4 }] },
  ]);
  const order = await desk.orderFor(cnpj, secured);
  expect(invited(order)).toEqual(['ABCDEFGHIJKL']);

  const last =
    order.parties[0]?.people
      .slice(-4)
      .map(({ name }) => name)
      .sort() ?? [];
  expect(combinationsOf(order)).not.toContain(last.join(' + '));
  expect((await desk.sign(order, last.join(''))).state).toBe('signed');
});

it('takes each act from its own source of powers', async () => {
  const [power, person] = ['sign_receipt_term', cpfOfLetter('D')];
  await desk.apply({ areas: [{ ...area, declaredPowers: [power] }] });
  const rules = [power, mortgage].map((id) => ({
    id,
    power: id,
    version: 1,
    coverage: 'complete',
    alternatives: [{ id: 'a', mandatory: [person] }],
  }));
  const declared = {
    representatives: [{ document: person, name: 'D' }],
    signing: [{ groups: [], rules }],
    platform: 'branch',
    securesOwnDebt: true,
  };

  const { cnpj } = await ltda();
  for (const [own, further] of [
    [power, mortgage],
    [mortgage, power],
  ]) {
    const order = await desk.orderFor(cnpj, { ...declared, power: own, furtherActs: [{ power: further }] });
    expect([combinationsOf(order), order.presentation.signersDeclared]).toEqual([['A + C + D'], true]);
  }
});

it("refuses a repeated act, a stranger's act and one that the area does not accept", async () => {
  await desk.apply({ areas: [{ id: 'JUR02', name: 'Crédito', powers: [ccb] }] });
  const request = {
    areaId: 'JUR02',
    platform: 'branch',
    signatureMethod: 'digital',
    power: ccb,
    requester: { type: 'company', document: cnpjNumber(1) },
    furtherActs: [{ power: ccb }, { power: ccb, party: cnpjNumber(2) }, { power: mortgage }],
  };

  const { body } = await desk.call('POST', '/v1/orders/simulate', {
    as: await desk.token('*', 'orders:write'),
    body: request,
  });
  expect(body).toMatchObject({
    violations: ['0/power', '1/party', '2/power'].map((field) => ({ pointer: `/furtherActs/${field}` })),
  });
});

it('names the permitted act when it refuses a CCB', async () => {
  const { cnpj } = await desk.company(
    [p('A', 'administrador')],
    [{ ...anyAdministrator, power: 'sign_credit_contract' }],
  );
  const { failureReason, presentation } = await desk.orderFor(cnpj, { power: ccb });
  expect([failureReason, presentation.details]).toEqual([
    'no_rule',
    [expect.stringContaining('permitem contratar operação de crédito')],
  ]);
});
