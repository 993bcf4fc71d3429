// @module-tag slow
import { hash } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { type MandatesDesk, openMandatesDesk } from '../../../test/services/builders/mandates.ts';
import { hasPoppler, pagesOf } from '../../../test/services/builders/presented.ts';
import {
  contractPdf,
  pageText,
  signPdf,
  updatePdf,
  withCrls,
} from '../../../test/services/builders/signed-pdfs.ts';
import {
  cmsOf,
  crlOf,
  inDays,
  issue,
  testAuthority,
} from '../../../test/services/builders/signing-authority.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { OrderView } from '../view/view.ts';
import type { SignedDocument, WaitingDocuments } from './schema.ts';

type Answer = OrderView & { signedDocument: SignedDocument; reason?: string };

const { person, ca, writeTrust } = testAuthority();
const [ana, bia] = [person('ANA REIS', cpfNumber(1)), person('BIA LUZ', cpfNumber(2))];
const notary = issue('AC Notarial', undefined, { ca: true });
const platform = issue('Plataforma', notary);
const sha1 = { digest: 'sha1' } as const;
const reason = 'Conferido com a cliente.';

let desk: MandatesDesk;
let folder: string;
let contracts = 0;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lastro-review-'));
  desk = await openMandatesDesk({ SIGNATURE_TRUST: await writeTrust(folder) });
  const people = [1, 2].map((n) => ({ cpf: cpfNumber(n), name: `Pessoa ${n}`, role: 'diretor' }));
  const rules = [{ power: '*', signers: [{ diretor: 2 }] }];
  await desk.apply({ companies: [{ cnpj: cnpjNumber(0), name: 'Empresa Ltda', people, rules }] });
});
afterAll(async () => {
  await desk.close();
  await rm(folder, { recursive: true });
});

/** Creates an order that names a contract with these lines. */
const newOrder = async (lines = [`CONTRATO ${++contracts}`, 'Valor: R$ 40.000,00']) => {
  const contract = contractPdf(lines);
  const named = { sha256: hash('sha256', contract), length: contract.length };
  const { orderKey } = await desk.orderFor(cnpjNumber(0), { contract: named });
  const [path, as] = [`/v1/orders/${orderKey}`, await desk.own()];
  const reviewer = await desk.own('orders:read orders:review');

  const send = async (file: Buffer, route = 'signed-document') =>
    (await desk.upload<Answer>(`${path}/${route}`, as, file)).body;
  const post = async (file: Buffer, step: string, body?: object) =>
    (await desk.call<Answer>('POST', `${path}/${stepOf(file, step)}`, { as: reviewer, body })).body;
  const get = async (route: string) => {
    const response = await fetch(`${desk.url}${path}/${route}`, {
      headers: { authorization: `Bearer ${as}` },
    });
    return Buffer.from(await response.arrayBuffer());
  };
  const accept = (file: Buffer, more = {}) => post(file, 'accept', { reason, ...more });
  return { orderKey, lines, contract, send, post, get, accept };
};
const stepOf = (file: Buffer, step: string): string => `signed-documents/${hash('sha256', file)}/${step}`;

const auditOf = async (orderKey: string, action: string): Promise<unknown[]> => {
  const { rows } = await desk.db.query(
    'SELECT detalhe::json AS detail FROM trilha_auditoria WHERE (recurso, acao) = ($1, $2) ORDER BY sequencia',
    [orderKey, action],
  );
  return rows.map(({ detail }) => detail);
};

it('a signature with SHA-1 counts once a reviewer accepts it, which the order, its PDF and the audit trail record once', async () => {
  const { orderKey, contract, send, post, get, accept } = await newOrder();
  const pdf = signPdf(signPdf(contract, ana, sha1), bia);
  expect((await send(pdf)).signedDocument).toMatchObject({
    standings: ['not_valid', 'counts'],
    reviewable: [0],
  });
  expect((await post(pdf, 'confirm')).signingState).toBe('awaiting_signatures');

  await accept(pdf);
  const { signingState, signedDocument, timeline } = await accept(pdf);

  expect(signingState).toBe('signed');
  expect(signedDocument).toMatchObject({
    check: { status: 'indeterminate' },
    acceptances: [{ reason, signatures: [0] }],
  });
  expect(timeline.filter(({ type }) => type === 'document_accepted')).toMatchObject([
    { detail: { doubts: ['weak_algorithm'] } },
  ]);
  const sha256 = hash('sha256', pdf);
  expect(await auditOf(orderKey, 'order.document')).toEqual([{ sha256, status: 'indeterminate' }]);
  expect(await auditOf(orderKey, 'order.document_accept')).toEqual([{ sha256, doubts: ['weak_algorithm'] }]);
  expect(await auditOf(orderKey, 'order.signatures')).toContainEqual({ count: 1, files: [sha256] });
  if (hasPoppler)
    expect(pagesOf(await get('document')).join(' ')).toMatch(
      /Pessoa 1, CPF [^P]*aceita em revisão.*aceitos por uma pessoa.*SHA-1/is,
    );
});

it.skipIf(!hasPoppler)(
  "the order's PDF says that Lastro verified the signatures, and names the last file that has them",
  async () => {
    const { contract, send, get } = await newOrder();
    const first = signPdf(contract, ana);
    const last = signPdf(first, bia);
    for (const file of [first, last]) await send(file);

    const text = pagesOf(await get('document')).join(' ');

    // Signatures of the same second come in either order.
    expect(text).toMatch(
      new RegExp(
        `verificadas pelo Lastro Pessoa (1.*Pessoa 2|2.*Pessoa 1).*SHA-256 ${hash('sha256', last)}`,
        'i',
      ),
    );
    expect(text).not.toMatch(/informadas pela plataforma|em papel/i);
  },
);

it.skipIf(!hasPoppler)(
  "the order's PDF does not call a reported signature verified, although it cites a signed file",
  async () => {
    const { orderKey, contract, send, get } = await newOrder();
    const pdf = signPdf(contract, ana, sha1);
    await send(pdf);
    const signatures = [
      { document: cpfNumber(1), signedAt: new Date().toISOString(), paper: hash('sha256', pdf) },
    ];
    await desk.call('POST', `/v1/orders/${orderKey}/signatures`, {
      as: await desk.own(),
      body: { signatures },
    });

    const text = pagesOf(await get('document')).join(' ');

    expect(text).toMatch(/informadas pela plataforma Pessoa 1/i);
    expect(text).not.toMatch(/verificadas/i);
  },
);

it('an unknown authority needs outside evidence, and its acceptance holds for a later file of the same order only', async () => {
  const { orderKey, lines, contract, send, accept } = await newOrder();
  const first = signPdf(contract, person('ANA REIS', cpfNumber(1), {}, notary), {
    rect: [60, 100, 260, 150],
  });
  expect((await send(first)).signedDocument.match).toBe('unconfirmed');
  expect(await accept(first)).toMatchObject({ violations: [{ pointer: '/evidence' }] });

  await accept(first, { evidence: 'Certidão do cartório.' });

  expect((await send(signPdf(first, bia))).signingState).toBe('signed');
  expect((await (await newOrder(lines)).send(first)).signedDocument).toMatchObject({
    standings: ['not_valid'],
    otherOrders: [orderKey],
  });
});

it('only the chosen signatures are accepted, and their signers still need the power', async () => {
  const { contract, send, accept } = await newOrder();
  const pdf = [ana, bia, person('CAIO', cpfNumber(9))].reduce(
    (file, by) => signPdf(file, by, sha1),
    contract,
  );
  await send(pdf);

  expect((await accept(pdf, { signatures: [0, 2] })).signedDocument.standings).toEqual([
    'counts',
    'not_valid',
    'not_a_representative',
  ]);
});

it('no review accepts a self-signed certificate, and a revocation takes back an accepted signature', async () => {
  const { contract, send, accept } = await newOrder();
  const homemade = signPdf(contract, issue('ANA', undefined, { serialNumber: cpfNumber(1) }));
  await send(homemade);
  expect((await accept(homemade)).reason).toBe('not_acceptable');

  const stolen = person('ANA REIS', cpfNumber(1));
  const pdf = signPdf(contract, stolen, sha1);
  await send(pdf);
  expect((await accept(pdf)).signedDocument.standings).toEqual(['counts']);
  await send(withCrls(pdf, [crlOf(ca, { revoked: [{ identity: stolen, at: inDays(-1) }] })]));
  expect((await send(signPdf(contract, bia))).signingState).toBe('awaiting_signatures');
  expect((await accept(pdf)).reason).toBe('not_acceptable');
});

it('a contract that a platform rewrote counts after a reviewer, who can compare both files, accepts it', async () => {
  const { lines, contract, send, post, get, accept } = await newOrder();
  const pdf = [ana, bia, platform].reduce(
    (file, by) => signPdf(file, by),
    contractPdf(['Envelope 7F3A', ...lines]),
  );
  expect((await send(pdf)).signedDocument).toMatchObject({ match: 'unconfirmed', rewritten: true });
  expect((await post(pdf, 'confirm')).reason).toBe('needs_review');
  expect((await accept(pdf)).reason).toBe('contract_missing');

  await send(contract, 'contract');

  expect(JSON.parse(String(await get(stepOf(pdf, 'comparison'))))).toMatchObject({
    differences: [{ removed: '', added: 'Envelope 7F3A' }],
  });
  expect(await accept(pdf)).toMatchObject({
    signingState: 'signed',
    signedDocument: { standings: ['counts', 'counts', 'seal'] },
  });
});

it('another document, and a page that was changed after a signature, are refused without a review', async () => {
  const { lines, contract, send } = await newOrder();
  await send(contract, 'contract');
  const changed = updatePdf(signPdf(contract, ana), { 4: pageText([...lines, 'Sem juros']) });

  for (const pdf of [contractPdf(['OUTRO']), changed])
    expect((await send(signPdf(pdf, bia))).reason).toBe('other_contract');
});

it('a .p7s with the contract inside counts, and its PDF can be downloaded', async () => {
  const { contract, send, get } = await newOrder();
  const file = cmsOf(contract, ana, { attached: true, signingTime: inDays(0) });

  expect((await send(file)).signedDocument).toMatchObject({
    name: 'contrato-assinado.pdf.p7s',
    standings: ['counts'],
  });
  expect(await get(stepOf(file, 'pdf'))).toEqual(contract);
});

it('a detached .p7s is refused as such, whether or not the order names a contract', async () => {
  const { orderKey, contract } = await newOrder();

  for (const key of [orderKey, (await desk.orderFor(cnpjNumber(0))).orderKey])
    expect(
      await desk.upload(`/v1/orders/${key}/signed-document`, await desk.own(), cmsOf(contract, ana)),
    ).toMatchObject({
      status: 422,
      body: { reason: 'detached_signature', detail: expect.stringContaining('no document inside') },
    });
});

const awaitedFor = async (orderKey: string, token = desk.own('orders:review')): Promise<string[]> => {
  const { body } = await desk.call<WaitingDocuments>('GET', '/v1/reviews/documents', { as: await token });
  return body.items.filter((item) => item.orderKey === orderKey).map(({ awaits }) => awaits);
};

it("an open order is listed for its area's reviewers until its file is accepted or confirmed", async () => {
  const first = await newOrder();
  const doubtful = signPdf(first.contract, ana, sha1);
  await first.send(doubtful);
  expect(await awaitedFor(first.orderKey)).toEqual(['acceptance']);
  expect(await awaitedFor(first.orderKey, desk.token('CRD01', 'orders:review'))).toEqual([]);
  await first.accept(doubtful);
  expect(await awaitedFor(first.orderKey)).toEqual([]);

  const second = await newOrder(first.lines);
  const reused = signPdf(first.contract, bia);
  await first.send(reused);
  await second.send(reused);
  expect(await awaitedFor(second.orderKey)).toEqual(['confirmation']);
  await second.post(reused, 'confirm');
  expect(await awaitedFor(second.orderKey)).toEqual([]);
});

it('a rejected file leaves the list and can no longer be accepted, while the order stays open for another', async () => {
  const { orderKey, contract, send, post, accept } = await newOrder();
  await send(contract, 'contract');
  const rewritten = signPdf(signPdf(contractPdf([`CONTRATO ${contracts}`, 'Valor: R$ 90.000,00']), ana), bia);
  await send(rewritten);

  await post(rewritten, 'reject', { reason: 'O valor difere.' });
  const { signedDocument, timeline } = await post(rewritten, 'reject', { reason: 'De novo.' });

  expect(signedDocument).toMatchObject({
    awaits: null,
    standings: ['rejected', 'rejected'],
    rejection: { reason: 'O valor difere.' },
  });
  expect(timeline.filter(({ type }) => type === 'document_rejected')).toHaveLength(1);
  expect(await auditOf(orderKey, 'order.document_reject')).toEqual([{ sha256: hash('sha256', rewritten) }]);
  expect((await send(rewritten)).signedDocument.awaits).toBeNull();
  expect(await awaitedFor(orderKey)).toEqual([]);
  expect((await accept(rewritten)).reason).toBe('not_acceptable');

  const right = signPdf(contract, ana);
  await send(right);
  expect((await post(right, 'reject', { reason })).reason).toBe('not_acceptable');
  expect((await send(signPdf(right, bia))).signingState).toBe('signed');
});

it('a stray file no longer awaits a reviewer once its order has ended', async () => {
  const { orderKey, lines, contract, send, get } = await newOrder();
  const stray = signPdf(contractPdf(['Envelope 7F3A', ...lines]), platform);
  expect((await send(stray)).signedDocument.awaits).toBe('acceptance');

  await send(signPdf(signPdf(contract, ana), bia));

  expect(JSON.parse(String(await get('signed-documents'))).items).toMatchObject([
    { awaits: null },
    { awaits: null },
  ]);
  expect(await awaitedFor(orderKey)).toEqual([]);
});

it("another order's signed contract is refused, and that order is named only within its area", async () => {
  const template = ['CÉDULA DE CRÉDITO BANCÁRIO', 'Emitente: Empresa Ltda'];
  const [first, second] = [await newOrder([...template, '1']), await newOrder([...template, '2'])];
  await second.send(second.contract, 'contract');
  const pdf = signPdf(first.contract, ana);
  await first.send(pdf);

  expect(await second.send(signPdf(pdf, bia))).toMatchObject({
    reason: 'other_contract',
    otherOrder: first.orderKey,
    detail: expect.stringContaining(`signed contract of order ${first.orderKey}`),
  });

  await desk.db.query(`UPDATE envelopes SET area_id = 'CRD01' WHERE envelope_id = $1`, [first.orderKey]);
  const refusal = await second.send(pdf);
  expect(refusal).toMatchObject({ otherOrder: null, detail: expect.stringContaining('another area') });
  expect(JSON.stringify(refusal)).not.toContain(first.orderKey);
});

it('signatures made before the order count once a reviewer accepts them, unless a certificate is revoked', async () => {
  const { orderKey, contract, send, post, accept } = await newOrder();
  const [at, stolen] = [inDays(-3), person('ANA REIS', cpfNumber(1))];
  const pdf = signPdf(contract, stolen, { at });
  expect((await send(pdf)).signedDocument).toMatchObject({ standings: ['before_order'], reviewable: [0] });
  expect(await awaitedFor(orderKey)).toEqual(['acceptance']);
  expect((await post(pdf, 'confirm')).signing?.signatures).toEqual([]);

  const { signing, signedDocument, timeline } = await accept(pdf);

  expect(signedDocument).toMatchObject({ standings: ['counts'], awaits: null });
  expect(signing?.signatures).toMatchObject([{ signedOn: dayInBrazil(at), onPaper: false, counts: true }]);
  expect(timeline.find(({ type }) => type === 'document_accepted')?.detail).toMatchObject({
    doubts: ['before_order'],
  });

  await send(withCrls(pdf, [crlOf(ca, { revoked: [{ identity: stolen, at: inDays(-4) }] })]));
  expect((await send(signPdf(contract, bia))).signing?.signatures).toMatchObject([
    { document: cpfNumber(2) },
  ]);
});

it('a signature that no review could make count is not offered for one', async () => {
  const { orderKey, contract, send } = await newOrder();

  const { signedDocument } = await send(signPdf(contract, ana, { ...sha1, at: inDays(0.5) }));

  expect(signedDocument).toMatchObject({ standings: ['in_future'], reviewable: [], awaits: null });
  expect(await awaitedFor(orderKey)).toEqual([]);
});
