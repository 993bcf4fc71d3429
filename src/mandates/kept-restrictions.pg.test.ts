// @module-tag slow
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  representative,
} from '../../test/services/builders/changing-desk.ts';
import { combinationsOf } from '../../test/services/builders/mandates.ts';
import { applyEntries } from './apply.ts';
import { readRecord } from './store/records.ts';

const [A, B] = [representative('A', 'diretor'), representative('B', 'diretor')];
const rules = [{ power: '*', allow: [{ diretor: 1 }] }];
const revokedAt = '2026-03-02T13:00:00.000Z';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk();
});
afterAll(() => desk.close());

const stored = async ({ cnpj }: { cnpj: string }) => (await readRecord(desk.db, 'companies', cnpj)).content;
const signersOf = async ({ cnpj }: { cnpj: string }) => combinationsOf(await desk.orderFor(cnpj));

const propose = async (company: object) => {
  const as = await desk.own('mandates:read mandates:write');
  return desk.call('POST', '/v1/mandates/changes', {
    as,
    body: { records: { companies: [company] }, reason: 'Ata nova.' },
  });
};

const proposeAndApprove = async (company: object) => {
  const { id, digest } = (await propose(company)).body;
  const as = await desk.token('*', 'mandates:read mandates:approve');
  expect(
    (await desk.call('POST', `/v1/mandates/changes/${id}/approve`, { as, body: { digest } })).status,
  ).toBe(200);
};

describe.each([
  ['a file', (company: object) => desk.apply({ companies: [company] })],
  ['a proposal', proposeAndApprove],
])('%s', (_, send) => {
  it.each([
    [{ revokedAt }, { revokedAt: false }],
    [{ suspended: true }, { suspended: false }],
  ])('keeps %j and stores the rest, until it says %j', async (restriction, lift) => {
    const company = await desk.company([{ ...A, ...restriction }, B], rules);

    await send({ ...company, name: 'Novo Nome', people: [A, B] });
    expect([(await stored(company)).name, await signersOf(company)]).toEqual(['Novo Nome', ['B']]);

    await send({ ...company, people: [{ ...A, ...lift }, B] });
    expect(await signersOf(company)).toEqual(['A', 'B']);
  });
});

it('an older file says what it kept, and changes nothing', async () => {
  const company = await desk.company([{ ...A, revokedAt }, B], rules);
  const dead = { cpf: cpfOfLetter('Z'), name: 'Z' };
  await desk.apply({ people: [{ ...dead, diedOn: '2026-03-01' }] });

  const { stdout, stderr } = await desk.apply({
    people: [dead],
    companies: [{ ...company, people: [A, B] }],
  });

  expect(stdout).toBe('companies: 0 new, 0 changed, 1 unchanged\npeople: 0 new, 0 changed, 1 unchanged\n');
  expect(stderr).toMatch(
    /Z: the death stays .*"deceased: false"\n.*revocation of A stays .*"revokedAt: false"\n$/,
  );
});

it('a file is refused if a record is revoked while it is read', async () => {
  const company = await desk.company([A, B], rules);
  const entry = { kind: 'companies', value: { ...company, name: 'Novo Nome' }, line: 1, lineOf: () => 1 };
  const preview = () => desk.apply({ companies: [{ ...company, people: [{ ...A, revokedAt }, B] }] });

  await expect(
    applyEntries(desk.parts.orders, [entry], { author: 'ana', folder: '.', checksKeys: false, preview }),
  ).rejects.toThrow('changed while the file was read');
  expect(await signersOf(company)).toEqual(['B']);
});

it('an edited export is stored, also twice, and a stale one is refused', async () => {
  const company = await desk.company([A, B], rules);
  const [exported] = JSON.parse(
    (await desk.mandates(['export', '--json', '--company', company.cnpj])).stdout,
  ).companies;
  const edited = { ...exported, people: [B] };

  expect((await desk.apply({ companies: [edited] })).stdout).toContain('1 changed');
  expect((await desk.apply({ companies: [edited] })).stdout).toContain('1 unchanged');

  await expect(desk.apply({ companies: [exported] })).rejects.toThrow(
    'from version 1, but version 2 is stored',
  );
  expect((await propose(exported)).status).toBe(409);
  expect((await desk.apply({ companies: [{ ...exported, version: 2 }] })).stdout).toContain('1 changed');
});

it("a sheet's empty cell keeps a restriction, and only words clear it", async () => {
  const restrictions = {
    upTo: '30000.00',
    from: '2026-01-01',
    until: '2099-12-31',
    reservations: ['Só com aval.'],
    weight: 10,
  };
  const company = await desk.company([{ ...A, ...restrictions }], rules);
  const imported = async (cells: string) => {
    const file = join(desk.home, 'sheet.csv');
    await writeFile(
      file,
      `cnpj,cpf,nome,cargo,alçada,desde,até,ressalva,quotas\n${company.cnpj},${A.cpf},A,diretor,${cells}\n`,
    );
    await desk.mandates(['import', file]);
    return (await stored(company)).people;
  };

  expect(await imported(',,,,')).toEqual([{ ...A, ...restrictions }]);
  expect(await imported('Sem limite,sem início,sem prazo,sem ressalva,sem quotas')).toEqual([A]);
});
