import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cpfNumber } from '../../../test/services/document-numbers.ts';
import { type MandatesDesk, openMandatesDesk, pdfOf } from '../../../test/services/mandates.ts';
import { acceptDocument } from '../uploads.ts';

const cpf = cpfNumber(1);
let desk: MandatesDesk;
let as: string;

beforeAll(async () => {
  desk = await openMandatesDesk();
  as = await desk.own('mandates:read mandates:write orders:read');
});
afterAll(() => desk.close());

const upload = (token: string, owner: string): Promise<Response> =>
  fetch(`${desk.url}/v1/mandates/people/documents?name=certidao.pdf`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/pdf', 'person-cpf': owner },
    body: new Uint8Array(pdfOf('certidão')),
  });

describe('reading records other than companies', () => {
  it('the catalog lists stored keys in place of built-in ones, each with its current version', async () => {
    const renamed = { key: 'issue_credit_note', name: 'Emitir CCB' };
    await desk.apply({ powers: [renamed, { key: 'sell', name: 'Vender' }] });
    const { body } = await desk.call<{ powers: object[]; canNotify: boolean }>(
      'GET',
      '/v1/mandates/catalog',
      { as },
    );
    expect(body.powers[0]).toMatchObject({ version: 0, record: { key: 'sign_credit_contract' } });
    expect(body.powers[1]).toMatchObject({ version: 1, record: renamed, builtIn: { guarantee: 'aval' } });
    expect(body.powers.at(-1)).toEqual({
      version: 1,
      record: { key: 'sell', name: 'Vender' },
      builtIn: null,
    });
    expect(body.canNotify).toBe(false);
  });

  it('the area list names a stored area that has no orders yet', async () => {
    expect((await desk.call('GET', '/v1/areas', { as })).body).toMatchObject({
      items: [{ areaId: 'JUR01', name: 'Jurídico' }],
    });
  });

  it('a person lookup returns the record with the documents that it cites', async () => {
    const lookup = async () =>
      (await desk.call('POST', '/v1/mandates/people/lookup', { as, body: { cpf } })).body;
    expect(await lookup()).toEqual({ version: 0, record: null, documents: [] });
    const { sha256 } = (await (await upload(as, cpf)).json()) as { sha256: string };
    const record = { cpf, name: 'Helena Prado', documents: [`sha256:${sha256}`] };
    await desk.apply({ people: [record] });
    expect(await lookup()).toMatchObject({ version: 1, record, documents: [{ name: 'certidao.pdf' }] });
    const reader = await desk.token('CRD01', 'mandates:read');
    expect((await desk.call('GET', `/v1/mandates/people/documents/${sha256}`, { as: reader })).status).toBe(
      200,
    );
  });

  it('the person document route does not serve a document that only a review cites', async () => {
    const review = {
      party: cpf,
      by: 'reviewer',
      byClient: false,
      at: new Date(),
      requestId: 'req',
      resource: 'ord',
    };
    const deps = { db: desk.db, store: desk.parts.store.store };
    const { sha256 } = await acceptDocument(deps, review, 'laudo.pdf', pdfOf('laudo'));
    expect((await desk.call('GET', `/v1/mandates/people/documents/${sha256}`, { as })).status).toBe(404);
  });

  it('the record routes reject a missing scope, an invalid CPF, and a single-area token that requests the setup status', async () => {
    const other = await desk.own('orders:read');
    expect((await desk.call('GET', '/v1/mandates/catalog', { as: other })).status).toBe(403);
    expect((await desk.call('POST', '/v1/mandates/people/lookup', { as: other, body: { cpf } })).status).toBe(
      403,
    );
    expect((await upload(await desk.own('mandates:read'), cpf)).status).toBe(403);
    expect(await (await upload(as, '123')).text()).toContain('expected a CPF');
    expect((await desk.call('GET', '/v1/mandates/setup', { as })).status).toBe(403);
  });
});
