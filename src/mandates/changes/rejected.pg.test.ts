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
