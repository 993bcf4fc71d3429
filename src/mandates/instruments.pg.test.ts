// @module-tag slow
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { mintToken } from '../../sandbox/token.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import {
  combinationsOf,
  type MandatesDesk,
  openMandatesDesk,
  pdfOf,
} from '../../test/services/builders/mandates.ts';
import type { OrderView } from '../orders/view/view.ts';
import { dayInBrazil } from '../shared/brazil-time.ts';
import type { Preview } from './changes/schema.ts';
import { removeExpiredMandates } from './jobs.ts';
import { companySchema } from './model/schema.ts';
import { companyWarnings } from './model/warnings.ts';
import { listDocuments, readContent } from './store/documents.ts';

let desk: MandatesDesk;
beforeAll(async () => {
  // The sandbox's mock partner system delivers the notifications.
  desk = await openMandatesDesk({ PARTNERS_URL: undefined, MANDATES_FIRST: 'true' });
  await desk.apply({ areas: [{ id: 'JUR01', name: 'Jurídico', notify: true }] });
});
afterAll(() => desk.close());

const now = (): string => new Date().toISOString();
const person = (n: number, name: string, role: string, more = {}) => ({
  cpf: cpfNumber(n),
  name,
  email: `${name.toLowerCase()}@aurora.example`,
  role,
  ...more,
});
const powers = ['sign_credit_contract'];
const monthly = { limits: [{ per: 'month', upTo: '150000.00' }] };

/**
 * Builds a company whose director signs jointly with an attorney or the attorney's sub-delegate. `grant`
 * overrides fields of the power of attorney.
 */
const company = (n: number, grant = {}) => ({
  cnpj: cnpjNumber(n),
  name: 'Aurora',
  instruments: [
    { id: 'p', kind: 'procuracao', registry: '1º Tabelionato: livro 7', powers, ...grant },
    { id: 's', kind: 'substabelecimento', delegatedFrom: 'p' },
  ],
  people: [
    person(1, 'Ana', 'diretor'),
    person(2, 'Caio', 'procurador', { instrument: 'p', clause: '2', ...monthly }),
    person(3, 'Duda', 'procurador', { instrument: 's', delegatedBy: { cpf: cpfNumber(2) } }),
  ],
  rules: [{ power: '*', signers: [{ diretor: 1, procurador: 1 }] }],
});

/** The same company after the power of attorney is revoked and granted again. */
const renewed = (n: number) => {
  const { instruments, people, ...rest } = company(n, { revokedAt: now() });
  return {
    ...rest,
    instruments: [...instruments, { id: 'q', kind: 'procuracao', powers, from: dayInBrazil(new Date()) }],
    people: [...people, person(2, 'Caio', 'procurador', { instrument: 'q', ...monthly })],
  };
};

describe('a power of attorney', () => {
  it('revoking a power of attorney and granting it again does not reset its monthly limit', async () => {
    await desk.apply({ companies: [company(1)] });
    expect(combinationsOf(await desk.orderFor(cnpjNumber(1)))).toEqual(['Ana + Caio', 'Ana + Duda']);
    await desk.apply({ companies: [renewed(1)] });
    expect((await desk.orderFor(cnpjNumber(1), { amountCents: 5_000_001 })).verdict).toBe('no_quorum');
    expect(combinationsOf(await desk.orderFor(cnpjNumber(1), { amountCents: 5_000_000 }))).toEqual([
      'Ana + Caio',
    ]);
  });

  it("a sub-delegation without dates raises no warning if its parent instrument shows which of the delegator's terms it comes from", () => {
    expect(companyWarnings(companySchema.parse(renewed(1)))).toEqual([]);
  });

  it("the preview of a revocation distinguishes the instrument's holders from people who only lose a co-signer", async () => {
    await desk.apply({ companies: [company(2)] });
    const preview = async (record: object) => {
      const request = { as: await desk.own('mandates:write'), body: { records: { companies: [record] } } };
      return (await desk.call<{ records: Preview[] }>('POST', '/v1/mandates/changes/preview', request)).body
        .records[0];
    };
    const revoked = await preview(company(2, { revokedAt: now() }));
    expect([revoked?.loses.sort(), revoked?.losesCosigner]).toEqual([['Ana', 'Caio', 'Duda'], ['Ana']]);
    expect((await preview({ ...company(2), rules: [] }))?.losesCosigner).toEqual([]);
  });

  it('a power of attorney is exported with its file and revocation, and applying the export changes nothing', async () => {
    const [source, out] = [join(desk.home, 'in.json'), join(desk.home, 'out.yaml')];
    await writeFile(join(desk.home, 'procuração.pdf'), pdfOf('exported'));
    const record = company(3, { document: 'procuração.pdf', revokedAt: '2026-03-10T14:30:00.250-03:00' });
    await writeFile(source, JSON.stringify({ companies: [record] }));
    await desk.mandates(['apply', source]);
    await desk.mandates([
      'export',
      '--company',
      record.cnpj,
      '--out',
      out,
      '--documents',
      join(desk.home, 'files'),
    ]);
    const text = await readFile(out, 'utf8');
    expect(text).toContain('2026-03-10T17:30:00.250Z');
    const [path = ''] = /files\/\w+\/procuração\.pdf/.exec(text) ?? [];
    expect(await readFile(join(desk.home, path))).toEqual(pdfOf('exported'));
    expect((await desk.mandates(['apply', out])).stdout).toContain('0 new, 0 changed, 1 unchanged');
  });

  it('the file of a power of attorney outlives the retention period while a record cites it, even after revocation', async () => {
    const cnpj = cnpjNumber(4);
    const upload = async (name: string): Promise<string> => {
      const path = `/v1/mandates/companies/${cnpj}/documents?name=${name}`;
      return (await desk.upload<{ sha256: string }>(path, await desk.own('mandates:write'), pdfOf(name))).body
        .sha256;
    };
    const [replaced, kept] = [await upload('old.pdf'), await upload('new.pdf')];
    for (const sha256 of [replaced, kept])
      await desk.apply({ companies: [company(4, { document: `sha256:${sha256}`, revokedAt: now() })] });
    const { store } = desk.parts.store;
    const clock = () => new Date(Date.now() + 10 * 86_400_000);
    await removeExpiredMandates({ db: desk.db, store, clock, retentionDays: 5 });
    expect((await listDocuments(desk.db, cnpj)).map(({ sha256 }) => sha256)).toEqual([kept]);
    expect(await readContent(store, kept)).toEqual(pdfOf('new.pdf'));
  });
});

describe('the notice of an order without a quorum', () => {
  const limited = (n: number, name: string, more = {}) =>
    person(n, name, 'diretor', { upTo: '10.00', ...more });
  const store = (n: number, people: object[]) =>
    desk.apply({
      companies: [
        { cnpj: cnpjNumber(n), name: 'Serra', people, rules: [{ power: '*', signers: [{ diretor: 1 }] }] },
      ],
    });
  const remind = async ({ orderKey }: OrderView) =>
    desk.call('POST', `/v1/orders/${orderKey}/remind`, { as: await desk.own(), body: {} });

  it('a no-quorum notice is not sent to people who were revoked or removed, before or after the decision', async () => {
    const before = person(1, 'Ana', 'diretor', { revokedAt: now() });
    await store(5, [before, limited(2, 'Bia'), limited(3, 'Caio'), limited(4, 'Duda')]);
    const order = await desk.orderFor(cnpjNumber(5));
    await store(5, [before, limited(2, 'Bia', { revokedAt: now() }), limited(4, 'Duda')]);
    expect((await remind(order)).status).toBe(200);
    const { notifications } = await desk.until(order.orderKey, (one) => one.notifications.length > 0, {
      as: await desk.own(),
    });
    const nameOf = (id: string | null) => order.parties[0]?.people.find((one) => one.id === id)?.name;
    expect(notifications.map(({ person: id }) => nameOf(id))).toEqual(['Duda']);
  });

  it("an order's reminder is refused if everyone who would receive it has had their powers revoked", async () => {
    await store(6, [person(1, 'Ana', 'diretor', { revokedAt: now() })]);
    const order = await desk.orderFor(cnpjNumber(6));
    expect(order).toMatchObject({ verdict: 'no_quorum', remindable: false });
    expect((await remind(order)).body).toMatchObject({ reason: 'nobody_to_notify' });
  });
});

it("staff-only routes reject a client's token", async () => {
  const scope = 'mandates:read mandates:write';
  const { token: as } = await mintToken({ issuer: desk.sandbox.issuer, client: cnpjNumber(1), scope });
  for (const path of ['areas', 'catalog', 'setup'])
    expect([path, (await desk.call('GET', `/v1/mandates/${path}`, { as })).status]).toEqual([path, 403]);
  const body = { cpf: cpfNumber(1) };
  expect((await desk.call('POST', '/v1/mandates/people/lookup', { as, body })).status).toBe(403);
});
