// @module-tag slow

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { withActsConfirmed } from '../../../test/services/builders/confirmed.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { type MandatesDesk, openMandatesDesk, pdfOf } from '../../../test/services/builders/mandates.ts';
import { ana, bia, caio, company, person, rules } from '../../../test/services/builders/sample-company.ts';
import { redactMentions } from '../../platform/privacy/redact.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { CompanyView } from '../view/schema.ts';
import { analyseCompanies } from '../worklist/analyse-companies.ts';
import type { ChangeSummary, ChangeView } from './schema.ts';

let desk: MandatesDesk;
let [clerk, colleague, supervisor] = ['', '', ''];
beforeAll(async () => {
  const scopes = 'orders:read orders:write mandates:read mandates:write mandates:approve';
  desk = await openMandatesDesk();
  clerk = await desk.own(scopes);
  colleague = await desk.token('CRD01', scopes);
  supervisor = await desk.token('*', `${scopes} orders:review`);
});
afterAll(() => desk.close());

const inDays = (days: number): string => dayInBrazil(new Date(Date.now() + days * 86_400_000));
const post = <Body>(path: string, body: object, as = clerk) =>
  desk.call<Body>('POST', `/v1${path}`, { as, body });
const get = async <Body>(path: string, as = clerk) =>
  (await desk.call<Body>('GET', `/v1${path}`, { as })).body;

const propose = async (record: object, more: object = {}, as = clerk) =>
  (
    await post<ChangeView>(
      '/mandates/changes',
      { records: { companies: [record] }, reason: 'Ata nova.', ...more },
      as,
    )
  ).body;
const read = ({ id }: ChangeView) => get<ChangeView>(`/mandates/changes/${id}`);
const approve = async ({ id, digest }: ChangeView, as = supervisor) =>
  (await post(`/mandates/changes/${id}/approve`, { digest }, as)).status;
const assign = ({ id }: ChangeView, owner: string, as: string) =>
  post<ChangeSummary>(`/mandates/changes/${id}/owner`, { owner }, as);
const recordOf = async (n: number) => (await get<CompanyView>(`/mandates/companies/${cnpjNumber(n)}`)).record;

describe('two proposals for one company', () => {
  const revokedBia = { ...bia, revokedAt: '2026-01-10T12:00:00.000Z' };

  it('are both approved if they touch different entries, once the approver has seen the merged effect', async () => {
    await desk.apply({ companies: [company(1)] });
    const revocation = await propose(company(1, { people: [ana, revokedBia] }));
    const election = await propose(company(1, { people: [ana, bia, caio] }));
    expect(await approve(revocation)).toBe(200);

    expect(await approve(election)).toBe(409);
    const merged = await read(election);
    expect(merged.isOutdated).toBe(false);
    expect(merged.records[0]?.acts.flatMap(({ gained }) => gained.flat())).not.toContain(bia.name);

    expect(await approve(merged)).toBe(200);
    expect((await recordOf(1)).people).toEqual([ana, revokedBia, caio]);
    expect((await read(election)).records[0]?.differences).toEqual([
      { section: 'people', before: null, after: caio },
    ]);
  });

  it('conflict if one revokes a person and the other gives them a new role', async () => {
    await desk.apply({ companies: [company(2)] });
    const grant = await propose(company(2, { people: [ana, bia, { ...bia, role: 'procurador' }] }));
    await approve(await propose(company(2, { people: [ana, revokedBia] })));

    const outdated = await read(grant);
    expect([outdated.isOutdated, await approve(outdated)]).toEqual([true, 409]);
  });

  it('a form that was opened before another approval is merged on request, and never undoes that one', async () => {
    await desk.apply({ companies: [company(3)] });
    await desk.apply({ companies: [company(3, { people: [ana, revokedBia] })] });

    const basedOn = { [cnpjNumber(3)]: 1 };
    await approve(await propose(company(3, { people: [ana, bia, caio] }), { basedOn, merges: true }));

    expect((await recordOf(3)).people).toEqual([ana, revokedBia, caio]);
  });
});

describe('the owner of a proposal', () => {
  it('cannot approve it, even after it went back to its author, and keeps 0.5.0 from starting', async () => {
    const change = await propose(company(10));
    expect((await assign(change, 'staff-CRD01', colleague)).body.owner.id).toBe('staff-CRD01');
    expect((await assign(change, 'a stranger', colleague)).status).toBe(422);
    await assign(change, 'staff-JUR01', clerk);

    expect([await approve(change, colleague), await approve(change, clerk)]).toEqual([403, 403]);
    expect(await approve(change)).toBe(200);
    expect((await assign(change, 'staff-CRD01', colleague)).status).toBe(409);
  });

  it('gets the rejection; the first author cannot approve the resubmission, which shows what differs', async () => {
    const first = await propose(company(11));
    await assign(first, 'staff-CRD01', colleague);
    await post(`/mandates/changes/${first.id}/reject`, { reason: 'É Lima.' }, supervisor);
    const returned = async (as: string) =>
      (await get<{ returned: ChangeSummary[] }>('/mandates/changes', as)).returned.map(({ id }) => id);
    expect([await returned(clerk), await returned(colleague)]).toEqual([[], [first.id]]);

    const lima = { ...bia, name: 'Bia Lima' };
    const second = await propose(company(11, { people: [ana, lima] }), { resubmits: first.id }, colleague);

    expect(second.resubmits).toMatchObject({ note: 'É Lima.', differences: [{ before: bia, after: lima }] });
    expect([await approve(second, clerk), await returned(colleague)]).toEqual([403, []]);
  });

  it('a search finds a company that awaits its first approval', async () => {
    const { id } = await propose(company(12, { name: 'Padaria Três Irmãos' }));
    for (const q of ['tres irm', cnpjNumber(12)])
      expect((await post<{ pending: object[] }>('/mandates/search', { q })).body.pending).toEqual([
        { changeId: id, cnpj: cnpjNumber(12), name: 'Padaria Três Irmãos', isNew: true },
      ]);
  });
});

it('a draft is seen only by its author, and erasing a person replaces only them in it', async () => {
  const save = (name: string, content: object) =>
    desk.call('PUT', `/v1/mandates/drafts/${name}`, {
      as: clerk,
      body: { title: 'Nova empresa', page: '/portal/empresas/nova', content },
    });
  const names = async (as: string) =>
    (await get<{ items: { name: string }[] }>('/mandates/drafts', as)).items.map(({ name }) => name);
  await save('a', { cpf: cpfNumber(77).replace(/(...)(...)(...)/, '$1.$2.$3-') });
  await save('b', { cpf: cpfNumber(78) });

  expect([await names(clerk), await names(colleague)]).toEqual([['a', 'b'], []]);
  expect(await get('/mandates/drafts/b', colleague)).toMatchObject({ content: null });

  await save(`revogar-${cpfNumber(77)}`, {});
  await desk.tick();
  const { work } = await redactMentions(
    desk.db,
    { cpf: cpfNumber(77), aliases: [], at: new Date(), dryRun: false },
    [],
  );
  expect(work).toMatchObject([
    { id: 'a', change: 'redacted' },
    { id: 'revogar-00000000001', change: 'deleted' },
  ]);
  expect(await get('/mandates/drafts/a', clerk)).toMatchObject({ content: { cpf: '000.000.000-01' } });
  expect(await get('/mandates/drafts', clerk)).toMatchObject({
    items: [{ isRedacted: true }, { isRedacted: false }],
  });
});

describe('an attorney with a renewed procuração', () => {
  const paulo = (instrument: string, more = {}) =>
    person(20, 'Paulo Neto', 'procurador', { instrument, ...more });
  const paper = (id: string, days: number, more = {}) => ({
    id,
    kind: 'procuracao',
    until: inDays(days),
    powers: ['sign_credit_contract'],
    upTo: '500000.00',
    ...more,
  });
  const renewed = (n: number, later = {}, entry = {}) =>
    company(n, {
      instruments: [paper('old', 20), paper('new', 400, later)],
      people: [ana, bia, paulo('old'), paulo('new', entry)],
      rules: [
        ...rules,
        ...['old', 'new'].map((instrument) => ({
          power: '*',
          instrument,
          signers: [{ procurador: 1, diretor: 1 }],
        })),
      ],
    });

  it('leaves the work list, unless the renewal leaves a gap or grants other acts', async () => {
    const companies = [
      renewed(20),
      renewed(21, { from: inDays(25) }),
      renewed(22, { powers: ['open_account'] }),
    ];
    await desk.apply({ companies });
    await analyseCompanies({
      db: desk.db,
      clock: () => new Date(),
      onFailure: (_, error) => expect.fail(String(error)),
    });

    const listed = async () =>
      (await get<{ items: { company: { cnpj: string } }[] }>('/mandates/worklist?list=lapses')).items
        .map((item) => item.company.cnpj)
        .sort();
    await expect.poll(listed).toEqual([cnpjNumber(21), cnpjNumber(22)].sort());
    expect((await get<CompanyView>(`/mandates/companies/${cnpjNumber(20)}`)).lapses).toEqual([]);
  });

  it('is shown to keep the older one if only the newer is revoked', async () => {
    const change = await propose(renewed(20, {}, { revokedAt: new Date().toISOString() }));
    expect(change.records[0]?.departures).toEqual([
      { name: 'Paulo Neto', day: inDays(0), keeps: [{ role: 'procurador', until: inDays(20) }] },
    ]);
  });

  it('has one page, and one export, for all companies', async () => {
    const cpf = cpfNumber(20);
    type Powers = {
      companies: { cnpj: string; terms: object[]; acts: { amount: string; signers: string[] }[] }[];
    };
    const { companies } = (await post<Powers>('/mandates/people/powers', { cpf })).body;
    const first = companies.find(({ cnpj }) => cnpj === cnpjNumber(20));

    expect([companies.length, first?.terms.length]).toEqual([3, 2]);
    expect(first?.acts).toContainEqual(expect.objectContaining({ signers: ['com Ana Prado ou Bia Lins'] }));
    expect(first?.acts.at(-1)?.amount).toMatch(/até R\$\s500\.000,00/i);

    const exported = await fetch(`${desk.url}/v1/mandates/people/powers/export`, {
      method: 'POST',
      headers: { authorization: `Bearer ${clerk}`, 'content-type': 'application/json' },
      body: JSON.stringify({ cpf, format: 'csv' }),
    });
    expect(await exported.text()).toMatch(/Paulo Neto.*Empresa 22.*Mandato.*procurador/);
    expect((await post('/mandates/people/powers', { cpf: cpfNumber(99) })).status).toBe(404);
  });
});

it("a person's powers name the acts that they cannot sign as exceptions", async () => {
  const sole = person(40, 'Davi Reis');
  const barred = [
    { power: '*', signers: [{ diretor: 1 }] },
    { power: 'sell_real_estate', forbid: true },
  ];
  await desk.apply({ companies: [withActsConfirmed(company(40, { people: [sole], rules: barred }))] });

  expect((await post('/mandates/people/powers', { cpf: sole.cpf })).body).toMatchObject({
    companies: [{ acts: [{ act: 'Demais atos, exceto Alienar imóvel', signers: ['isoladamente'] }] }],
  });
});

it('a clerk attaches an authorisation to a waiting order, and a reviewer takes its review', async () => {
  await desk.apply({
    companies: [company(30, { rules: [{ power: '*', needs: ['sócios'], signers: [{ diretor: 1 }] }] })],
  });
  const order = `/orders/${(await desk.orderFor(cnpjNumber(30))).orderKey}`;
  const attach = (as: string) => desk.upload(`/v1${order}/authorisations?name=ata.pdf`, as, pdfOf('ata'));

  expect([(await attach(clerk)).status, (await attach(clerk)).status]).toEqual([201, 201]);
  expect((await attach(colleague)).status).toBe(404);
  expect(await get(`${order}/authorisations`, supervisor)).toMatchObject({ items: [{ name: 'ata.pdf' }] });

  expect((await post(`${order}/review/owner`, { owner: 'staff-JUR01' }, supervisor)).status).toBe(422);
  await post(`${order}/review/owner`, { owner: 'staff-bank' }, supervisor);
  expect(await get('/reviews', supervisor)).toMatchObject({ items: [{ owner: { id: 'staff-bank' } }] });
});
