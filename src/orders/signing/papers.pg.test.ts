import { hash } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { type MandatesDesk, openMandatesDesk, pdfOf } from '../../../test/services/builders/mandates.ts';
import { removeExpiredMandates } from '../../mandates/jobs.ts';
import { removeExpired } from '../housekeeping.ts';

const [cnpj, cpf] = [cnpjNumber(1), cpfNumber(1)];
let desk: MandatesDesk;
let as: string;

beforeAll(async () => {
  desk = await openMandatesDesk();
  as = await desk.own();
  const people = [{ cpf, name: 'Helena Prado', role: 'diretor' }];
  await desk.apply({
    companies: [{ cnpj, name: 'Aurora', people, rules: [{ power: '*', signers: [{ diretor: 1 }] }] }],
  });
});
afterAll(() => desk.close());

const withPaper = async (text: string) => {
  const { orderKey } = await desk.orderFor(cnpj);
  const path = `/v1/orders/${orderKey}`;
  const { body } = await desk.upload<{ sha256: string }>(`${path}/papers?name=ccb.pdf`, as, pdfOf(text));
  return { orderKey, path, sha256: body.sha256 };
};

const sign = (path: string, paper: string) =>
  desk.call('POST', `${path}/signatures`, {
    as,
    body: { signatures: [{ document: cpf, signedAt: new Date().toISOString(), paper }] },
  });

const inDays = (days: number) => (): Date => new Date(Date.now() + days * 86_400_000);

describe('scans of signed paper documents', () => {
  it('links a scanned document to the signatures that cite it, and stores a repeated upload once', async () => {
    const { path, sha256 } = await withPaper('kept');
    await desk.upload(`${path}/papers?name=again.pdf`, as, pdfOf('kept'));
    const { body: order } = await sign(path, sha256);
    expect(order.signingState).toBe('signed');
    expect((await desk.call('GET', `${path}/papers`, { as })).body).toMatchObject({
      items: [{ name: 'ccb.pdf', sha256, signers: [order.signing?.signatures[0]?.person] }],
    });
    expect((await desk.call('GET', `${path}/papers/${sha256}`, { as })).text).toBe(String(pdfOf('kept')));
  });

  it('accepts a scanned document for an order that is already signed', async () => {
    const { path, sha256 } = await withPaper('first');
    await sign(path, sha256);
    const { body } = await desk.upload(`${path}/papers?name=aditivo.pdf`, as, pdfOf('second'));
    expect(body).toMatchObject({ name: 'aditivo.pdf' });
  });

  it("the scanned document routes reject another order's document, another area, a read-only token, an invalid file and an ended order", async () => {
    const { path, sha256 } = await withPaper('own');
    const other = await withPaper('other');
    expect((await sign(path, other.sha256)).text).toContain(
      'expected a paper that was uploaded for this order',
    );
    expect((await desk.call('GET', `${path}/papers/${other.sha256}`, { as })).status).toBe(404);
    for (const tail of ['', `/${sha256}`])
      expect((await desk.call('GET', `${path}/papers${tail}`)).status).toBe(404);
    const upload = `${path}/papers?name=a.pdf`;
    expect((await desk.upload(upload, await desk.own('orders:read'), pdfOf('a'))).status).toBe(403);
    expect((await desk.upload(upload, as, 'plain text')).body).toMatchObject({
      violations: [{ pointer: '' }],
    });
    await desk.call('POST', `${path}/withdraw`, { as, body: { reason: 'Desistiu.' } });
    expect((await desk.upload(upload, as, pdfOf('late'))).status).toBe(409);
  });

  it.each(['evidence', 'orders'] as const)(
    'deletes the scanned file when the retention job runs in %s mode',
    async (retention) => {
      const { db, parts } = desk;
      const { store } = parts.store;
      const sha256 = hash('sha256', pdfOf(retention));
      const isStored = async (): Promise<boolean> => {
        await removeExpiredMandates({ db, store, clock: inDays(2), retentionDays: 1_000 });
        return (await Array.fromAsync(store.list('mandates/documents/'))).some(({ key }) =>
          key.endsWith(sha256),
        );
      };
      await withPaper(retention);
      const copy = await withPaper(retention);
      await db.query('DELETE FROM envelopes WHERE envelope_id = $1', [copy.orderKey]);
      expect(await isStored()).toBe(true);
      await removeExpired({ db, clock: inDays(3_700), log: parts.log, retention });
      expect(await isStored()).toBe(false);
    },
  );
});
