// @module-tag slow

import { afterAll, beforeAll, expect, it } from 'vitest';
import { type ErasureDesk, openErasureDesk } from '../../../test/erasure/erasure-desk.ts';
import { withActsConfirmed } from '../../../test/services/builders/confirmed.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';
import { register } from '../cli.ts';
import type { SuppressionView } from './suppressions.ts';

let desk: ErasureDesk;
beforeAll(async () => {
  desk = await openErasureDesk();
});
afterAll(() => desk.close());

/** Stores a company with two administrators, and erases the former one under the reference `R<n>`. */
const erasedFrom = async (n: number, administrador: 'all' | number = 'all') => {
  const term = { role: 'administrador', instrument: 'cs', from: '2020-02-01' };
  const person = { cpf: cpfNumber(n), name: `Zilda Fontoura ${n}` };
  const [zilda, regina] = [
    { ...person, ...term, until: '2024-06-30' },
    { cpf: cpfNumber(99), name: 'Regina Leal', ...term },
  ];
  const company = withActsConfirmed({
    cnpj: cnpjNumber(n),
    name: 'Tecelagem Ltda',
    instruments: [{ id: 'cs', kind: 'contrato_social', issued: '2020-02-01' }],
    people: [zilda, regina],
    rules: [{ power: '*', signers: [{ administrador }], instrument: 'cs' }],
  });
  const file = { companies: [company], people: [person] };

  await desk.apply(file);
  await desk.run(register, 'erase', zilda.cpf, '--reference', `R${n}`);
  return { file, company, zilda, regina };
};

it('a past day keeps her seat, also after she is removed from the file, and a new order does not list it', async () => {
  const { company, regina } = await erasedFrom(1);
  const pastDay = async () =>
    (await desk.mandates(['show', company.cnpj, '--at', '2024-03-31', '--reading', 'known'])).stdout;
  const jointly = /Pessoa apagada.+Regina Leal|Regina Leal.+Pessoa apagada/;

  expect(await pastDay()).toMatch(jointly);
  const order = await desk.orderFor(company.cnpj);
  expect(combinationsOf(order)).toEqual(['Regina Leal']);
  expect(JSON.stringify(order)).not.toContain('apagada');
  expect((await desk.apply((await desk.mandates(['export'])).stdout)).stdout).toContain(
    'companies: 0 new, 0 changed',
  );

  await desk.apply({ companies: [{ ...company, people: [regina] }] });
  expect(await pastDay()).toMatch(jointly);
});

it('the current record drops a seat that no rule counts, also from the same file, and a past day keeps it', async () => {
  const { file, company, regina } = await erasedFrom(4, 2);

  for (const same of [file, { companies: [{ ...company, people: [regina] }] }])
    expect((await desk.apply(same)).stdout).toContain('0 new, 0 changed, 1 unchanged');
  const pastDay = await desk.mandates(['show', company.cnpj, '--at', '2024-03-31', '--reading', 'known']);
  expect(pastDay.stdout).toMatch(/Pessoa apagada.+Regina Leal|Regina Leal.+Pessoa apagada/);
});

it('the current record drops the only holder of an expired procuração, and a past day keeps the seat', async () => {
  const officers = [97, 98].map((n) => ({
    cpf: cpfNumber(n),
    name: `Helena Prado ${n}`,
    role: 'administrador',
  }));
  const him = { cpf: cpfNumber(6), name: 'Tiago Nunes', role: 'procurador', instrument: 'p1' };
  const grant = { issued: '2024-06-01', until: '2025-05-31', grantedBy: officers.map(({ cpf }) => cpf) };
  const company = {
    cnpj: '11222333000181',
    name: 'Farol Ltda',
    instruments: [{ id: 'p1', kind: 'procuracao', powers: ['open_account'], ...grant }],
    people: [...officers, him],
    rules: [{ power: '*', allow: [{ administrador: 2 }], delegable: true }],
  };
  await desk.apply({ companies: [company] });
  await desk.run(register, 'erase', him.cpf, '--reference', 'R6');

  for (const same of [company, { ...company, people: officers }])
    expect((await desk.apply({ companies: [same] })).stdout).toContain('0 new, 0 changed, 1 unchanged');
  const pastDay = await desk.mandates(['show', company.cnpj, '--at', '2024-07-01', '--reading', 'known']);
  expect(pastDay.stdout).toContain('Pessoa apagada');
});

it("a head office's revocation stays while a branch still lists her", async () => {
  const [her, other] = [
    { cpf: cpfNumber(5), name: 'Olga Reis', role: 'diretor' },
    { cpf: cpfNumber(99), name: 'Regina Leal', role: 'diretor' },
  ];
  const company = { name: 'Farol Ltda', rules: [{ power: '*', allow: [{ diretor: 1 }] }] };
  const head = {
    ...company,
    cnpj: '11444777000161',
    people: [{ ...her, revokedAt: '2024-01-01T00:00:00Z' }, other],
  };
  const branch = { ...company, cnpj: '11444777000242', people: [her] };
  await desk.apply({ companies: [head, branch] });

  await desk.run(register, 'erase', her.cpf, '--reference', 'R5');
  expect(combinationsOf(await desk.orderFor(branch.cnpj))).toEqual(['Regina Leal']);
});

it('the same file, a spreadsheet and a proposal leave her out, and say so', async () => {
  const { file, company, zilda } = await erasedFrom(2);
  const unchanged = {
    stdout: expect.stringContaining('0 new, 0 changed, 1 unchanged'),
    stderr: expect.stringContaining('1 person left out, as erased before (R2)'),
    exitCode: 0,
  };

  expect(await desk.apply(file)).toEqual(unchanged);
  const sheet = `cnpj,empresa,cpf,nome,cargo,desde,até\n${company.cnpj},${company.name},${zilda.cpf},${zilda.name},administrador,2020-02-01,2024-06-30`;
  expect(await desk.mandates(['import', await desk.file('people.csv', sheet)])).toEqual(unchanged);

  const as = await desk.token('*', 'mandates:read mandates:write');
  const body = { records: { companies: [{ ...company, name: 'Fiação Ltda' }] }, reason: 'Novo nome' };
  expect((await desk.call('POST', '/v1/mandates/changes', { as, body })).text).toContain('erased_left_out');
  expect(await desk.placesWith([zilda.cpf, zilda.name])).toEqual([]);
});

it('a new term is stored; the officer sees that under the request, and ends the suppression', async () => {
  const { file, company, zilda, regina } = await erasedFrom(3);
  const people = [zilda, regina, { ...zilda, from: '2025-01-01', until: undefined }];

  expect((await desk.apply({ companies: [{ ...company, people }] })).stderr).toContain('who was erased (R3)');
  expect(combinationsOf(await desk.orderFor(company.cnpj))).toEqual([`Regina Leal + ${zilda.name}`]);

  const as = await desk.token('*', 'privacy:read audit:read');
  const requests = await desk.call<{ suppressions: SuppressionView[] }>('GET', '/v1/privacy/requests', {
    as,
  });
  const own = requests.body.suppressions.find(({ reference }) => reference === 'R3');
  expect(own?.returns).toMatchObject([
    { place: 'mandates', outcome: 'anonymised' },
    { outcome: 'stored', records: 1 },
  ]);
  const list = async (token: string) =>
    desk.call('GET', '/v1/privacy/suppressions?reference=R3', { as: token });
  expect((await list(as)).body).toEqual({ items: [own], hasMore: false });
  expect((await list(await desk.token('CRD01', 'privacy:read'))).status).toBe(403);

  const end = async (token: string, id = own?.id) =>
    (await desk.call('POST', `/v1/privacy/suppressions/${id}/end`, { as: token, body: { reason: 'Voltou' } }))
      .status;
  const [officer, ofOneArea] = [
    await desk.token('*', 'privacy:write'),
    await desk.token('CRD01', 'privacy:write'),
  ];
  expect([await end(as), await end(ofOneArea), await end(officer, 'sup_0')]).toEqual([403, 403, 404]);
  expect([await end(officer), await end(officer)]).toEqual([200, 200]);

  const audited = await desk.db.query(`SELECT recurso FROM trilha_auditoria WHERE acao = 'suppression.end'`);
  expect(audited.rows).toEqual([{ recurso: 'R3' }]);
  expect(await desk.apply(file)).toMatchObject({
    stdout: expect.stringContaining('people: 1 new'),
    // The file has only Zilda's expired term of office, hence the warnings about fewer signers. There must be no
    // warning that she was left out because of her erasure.
    stderr: expect.stringMatching(/^(.*: warning: rules\[0\]: .*fewer people sign.*\n){2}$/),
  });
});
