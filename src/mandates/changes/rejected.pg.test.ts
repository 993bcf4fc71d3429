// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { cnpjNumber } from '../../../test/services/builders/document-numbers.ts';
import { type MandatesDesk, openMandatesDesk } from '../../../test/services/builders/mandates.ts';
import { ana, bia, caio, company } from '../../../test/services/builders/sample-company.ts';
import type { ChangeSummary, ChangeView } from './schema.ts';

let desk: MandatesDesk;
let author: string;
let approver: string;
beforeAll(async () => {
  desk = await openMandatesDesk();
  author = await desk.own('mandates:read mandates:write');
  approver = await desk.token('*', 'mandates:read mandates:write mandates:approve');
});
afterAll(() => desk.close());

const changes = '/v1/mandates/changes';

const propose = async (record: object, as = author): Promise<string> => {
  const body = { records: { companies: [record] }, reason: 'Ata de eleição.' };
  return (await desk.call<ChangeView>('POST', changes, { as, body })).body.id;
};

const reject = (id: string, as = approver) =>
  desk.call('POST', `${changes}/${id}/reject`, { as, body: { reason: 'Falta a ata.' } });

const returnedTo = async (as: string) =>
  (await desk.call<{ returned: ChangeSummary[] }>('GET', changes, { as })).body.returned;

it('lists a rejected change for its author alone, until the author proposes again for the record', async () => {
  await reject(await propose(company(2)), author);
  const id = await propose(company(1));
  await reject(id);
  await propose(company(3));
  await propose(company(1), approver);

  expect(await returnedTo(author)).toMatchObject([{ id, note: 'Falta a ata.', companies: [cnpjNumber(1)] }]);
  expect(await returnedTo(approver)).toEqual([]);

  await propose(company(1));
  expect(await returnedTo(author)).toEqual([]);
});

it('the correction of a rejected change keeps a revocation that was stored after the proposal', async () => {
  await desk.apply({ companies: [company(4)] });
  const id = await propose(company(4, { people: [ana, bia, caio] }));
  const correction = async () =>
    (await desk.call<ChangeView>('GET', `${changes}/${id}`, { as: author })).body.correction;
  expect(await correction()).toBeNull();

  await reject(id);
  expect(await correction()).toMatchObject({ version: 1, content: { people: [ana, bia, caio] } });

  const revoked = { ...bia, revokedAt: new Date(Date.now() - 60_000).toISOString() };
  await desk.apply({ companies: [company(4, { people: [ana, revoked] })] });
  expect(await correction()).toMatchObject({
    version: 2,
    content: { people: [ana, revoked, caio] },
    skipped: 0,
  });
});

const read = async <Body>(path: string): Promise<Body> =>
  (await desk.call<Body>('GET', path, { as: author })).body;

it('a rejected change returns its form, and names the change that corrects it', async () => {
  const form = { kind: 'procuracao', content: { name: 'Rita' } };
  const post = async (more: object): Promise<string> => {
    const body = { records: { companies: [company(5)] }, reason: 'Procuração.', ...more };
    return (await desk.call<ChangeView>('POST', changes, { as: author, body })).body.id;
  };
  const id = await post({ form });
  await reject(id);
  expect(await read(`${changes}/${id}`)).toMatchObject({ correction: { form }, resubmittedAs: null });

  const successor = await post({ resubmits: id });
  expect(await read(`${changes}/${id}`)).toMatchObject({ resubmittedAs: successor });
});

it('refuses an instrument that ends before its own date, at the field', async () => {
  const instruments = [{ id: 'pr', kind: 'procuracao', issued: '2026-03-01', until: '2025-03-01' }];
  const body = { records: { companies: [company(6, { instruments })] }, reason: 'Procuração.' };

  expect((await desk.call('POST', changes, { as: author, body })).body).toMatchObject({
    violations: [{ pointer: '/records/companies/0/instruments/0/until', code: 'end_before_issue' }],
  });
});

it('lists what each version of one day changed, and opens each of them', async () => {
  for (const people of [[ana], [ana, bia], [ana, bia, caio]]) {
    await desk.apply({ companies: [company(7, { people })] });
  }
  const path = `/v1/mandates/companies/${cnpjNumber(7)}`;

  expect(await read(`${path}/versions?limit=2`)).toMatchObject({
    items: [
      { version: 3, differences: [{ section: 'people', before: null, after: { name: caio.name } }] },
      { version: 2, differences: [{ section: 'people', before: null, after: { name: bia.name } }] },
    ],
    next: 2,
  });
  expect(await read(`${path}?version=2`)).toMatchObject({ version: 2, record: { people: [ana, bia] } });
  expect(await read(`${path}?version=4`)).toMatchObject({ status: 404 });
});
