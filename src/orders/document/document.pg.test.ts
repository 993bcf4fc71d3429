// @module-tag slow
// @module-tag extended
import { execFile, spawnSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type Desk,
  demo,
  isDecided,
  isWaiting,
  openDesk,
  orderOf,
} from '../../../test/services/builders/desk.ts';
import { hasPoppler, pagesOf, pdfOf } from '../../../test/services/builders/presented.ts';
import { attachmentOf } from '../../quorum/certificate/pdf-attachments.ts';
import { verifyDocument } from '../../quorum/certificate/verify-order.ts';
import { openDocumentSigning } from '../../signed-pdf/signing/document-signing.ts';
import type { OrderView } from '../view/view.ts';
import { type Attachment, attachmentsOf } from './attachments.ts';
import { codeOf } from './confirmation.ts';
import { decisionPages } from './pages.ts';

let desk: Desk;
let order: OrderView;
let pdf: Buffer;
let elsewhere: string;

beforeAll(async () => {
  desk = await openDesk({ env: { BANK_NAME: 'Banco Araçá' } });
  const guarantors = [{ type: 'company', document: demo('valid_mandate').company.cnpj }];
  order = await desk.decide(orderOf('joint', { contractId: 'CT-2026/0042', guarantors }));
  pdf = await pdfOf(desk, order.orderKey);
  elsewhere = join(desk.home, 'elsewhere');
  await mkdir(elsewhere);
  await writeFile(
    join(elsewhere, 'jwks.json'),
    (await desk.call('GET', '/.well-known/jwks.json', { as: null })).text,
  );
});
afterAll(() => desk.close());

const lastro = fileURLToPath(new URL('../../entry/lastro.ts', import.meta.url));

/** Runs `lastro quorum verify` in a process that has no settings, no database and no private key. */
const verifyElsewhere = async (name: string, content: Buffer | string) => {
  await writeFile(join(elsewhere, name), content);
  return new Promise<{ code: unknown; out: string }>((resolve) =>
    execFile(
      process.execPath,
      [lastro, 'quorum', 'verify', name, '--jwks', 'jwks.json'],
      { cwd: elsewhere, env: {} },
      (error, out, err) => resolve({ code: error?.code ?? 0, out: out + err }),
    ),
  );
};

const check = (
  { orderKey, certificate }: OrderView,
  accept = 'application/json',
  code = codeOf(certificate ?? ''),
) => desk.call('GET', `/v1/orders/${orderKey}/verification/${code}`, { as: null, headers: { accept } });

/**
 * Rebuilds the order's PDF with modified attachments, and signs it with the document certificate in the
 * directory `home`.
 */
const reissued = async (
  one: OrderView,
  home: string,
  change: (file: Attachment) => Attachment,
): Promise<Buffer> => {
  const at = new Date();
  const genuine = await openDocumentSigning(desk.parts.config);
  const attachments = (await attachmentsOf(desk.parts, one, { at, signer: genuine.certificateHash })).map(
    change,
  );
  const domains = { platforms: [], signatureMethods: [], powers: [] };
  const pages = await decisionPages({
    order: one,
    domains,
    area: '',
    bank: '',
    verification: { url: 'x', code: 'x' },
    verified: [],
    attachments,
    at,
  });
  return (await openDocumentSigning({ ...desk.parts.config, LASTRO_HOME: home })).sign(pages, at);
};

describe('offline verification with only the public keys', () => {
  it("an order's PDF verifies, for every party", async () => {
    const { code, out } = await verifyElsewhere('order.pdf', pdf);
    expect(out).toContain(
      `VERIFIED: order ${order.orderKey}\n  the PDF is unchanged since Banco Araçá issued it`,
    );
    expect(out).toContain('party guarantor-1, verdict quorum');
    expect(code).toBe(0);
  });

  it("an order's JSON export verifies against its certificate, but not after one digit of the amount is changed", async () => {
    const text = JSON.stringify(order);
    expect((await verifyElsewhere('order.json', text)).code).toBe(0);
    const changed = await verifyElsewhere(
      'order.json',
      text.replace('"act":{"amountCents":12500000', '"act":{"amountCents":12500001'),
    );
    expect(changed).toMatchObject({
      code: 1,
      out: expect.stringContaining('the certificate was issued for a different input'),
    });
  });

  it("a certificate's signature can be verified without the input of the decision that it certifies", async () => {
    const { code, out } = await verifyElsewhere('order.jws', attachmentOf(pdf, 'comprovante.jws') ?? '');
    expect([code, out.split(':')[0]]).toEqual([0, 'AUTHENTIC']);
  });

  it("an order's PDF does not verify if one byte of the attached decision input is changed, even if the PDF is signed again", async () => {
    const { jwks } = desk.parts.keys;
    const at = pdf.indexOf('\nstream\n', pdf.indexOf('/Subtype /application#2Fjson')) + 40;
    const flipped = Buffer.from(pdf).fill((pdf[at] ?? 0) ^ 1, at, at + 1);
    expect(await verifyElsewhere('changed.pdf', flipped)).toMatchObject({
      code: 1,
      out: expect.stringContaining('changed after it was signed'),
    });
    const change = (file: Attachment) => ({ ...file, text: file.text.replace('12500000', '12500001') });
    expect((await verifyDocument(jwks, await reissued(order, desk.home, change))).status).toBe('different');
  });

  it('a PDF with genuine attachments does not verify if another installation signed it or its manifest is missing', async () => {
    const { jwks } = desk.parts.keys;
    expect(await verifyDocument(jwks, await reissued(order, elsewhere, (file) => file))).toMatchObject({
      code: 'wrong_signer',
    });
    const rename = (file: Attachment) => ({ ...file, name: file.name.replace('manifesto', 'outro') });
    expect(await verifyDocument(jwks, await reissued(order, elsewhere, rename))).toMatchObject({
      status: 'pages_not_checked',
      code: 'no_manifest',
      attached: { status: 'authentic', certificate: { orderKey: order.orderKey } },
    });
    expect(await verifyDocument({ keys: [] }, pdf)).toMatchObject({ code: 'unknown_key' });
  });
});

it("includes a review's hash in the certificate, and shows the reviewed restriction, the reviewer and the supporting document in the PDF", async () => {
  const { orderKey, parties } = await desk.until(
    (await desk.place(orderOf('other_reservation'))).orderKey,
    isWaiting,
  );
  const settlements = [
    {
      kind: 'reservation',
      party: 0,
      person: parties[0]?.people[0]?.id,
      reservation: 0,
      outcome: 'does_not_apply',
    },
  ];
  const body = {
    reason: 'O conselho autorizou a operação.',
    evidence: 'Ata do conselho de 10/11/2026',
    settlements,
  };
  await desk.call('POST', `/v1/orders/${orderKey}/review`, {
    as: await desk.token('CRD01', 'orders:review'),
    body,
  });
  const reviewed = await desk.until(orderKey, isDecided);
  const reviewer = reviewed.timeline.find(({ type }) => type === 'reviewed')?.by ?? 'nobody';
  const issued = await pdfOf(desk, orderKey);
  const named = ['Depende de autorização prévia do conselho de administração.', reviewer, body.evidence];
  for (const text of named)
    expect(hasPoppler ? pagesOf(issued)[0] : reviewed.parties[0]?.presentation.reviews[0]).toContain(text);
  expect(await verifyDocument(desk.parts.keys.jwks, issued)).toMatchObject({
    status: 'verified',
    document: { reviews: 1 },
  });
  // Certificates already issued contain a hash of exactly these review fields, so the fields must not change.
  expect(Object.keys(JSON.parse(attachmentOf(issued, 'revisao-1.json') ?? ''))).toEqual(
    'document evidence id orderKey reason reviewedAt reviewer settlements'.split(' '),
  );
  const change = (file: Attachment) => ({ ...file, text: file.text.replace('10/11/2026', '11/11/2026') });
  expect(
    await verifyDocument(desk.parts.keys.jwks, await reissued(reviewed, desk.home, change)),
  ).toMatchObject({ code: 'wrong_review' });
});

describe.skipIf(!hasPoppler)(
  "an order's PDF as read by the poppler PDF tools (skipped without poppler-utils)",
  () => {
    it("poppler extracts the summary from the first page of an order's PDF and the annex from the second", () => {
      const [first, second] = pagesOf(pdf);
      for (const text of [
        'Contratar operação de crédito',
        'CT-2026/0042',
        'Fiador: Editora Nova Era',
        'vale até 31/12/2099',
        'Como conferir',
      ])
        expect(first).toContain(text);
      expect(second).toMatch(/^Anexo: registro técnico/);
    });

    it("poppler accepts the signature of an order's PDF as a PAdES signature over the whole document", async () => {
      await writeFile(join(elsewhere, 'signed.pdf'), pdf);
      const { stdout } = spawnSync('pdfsig', ['-nocert', join(elsewhere, 'signed.pdf')], {
        encoding: 'utf8',
      });
      for (const text of ['ETSI.CAdES.detached', 'Total document signed', 'Signature is Valid'])
        expect(stdout).toContain(text);
    });
  },
);

describe('the public verification page', () => {
  it("the public verification page confirms an order's document without showing the company or any person", async () => {
    const page = await check(order, 'text/html');
    expect(page.headers.get('content-security-policy')).toContain("default-src 'none'");
    for (const text of [
      '<h1>Documento confirmado',
      order.orderKey,
      'a ordem pode ser assinada',
      '31/12/2099',
    ])
      expect(page.text).toContain(text);
    const { company } = demo('joint');
    for (const secret of [company.nome, company.cnpj, order.parties[0]?.people[0]?.name ?? ''])
      expect(page.text).not.toContain(secret);
    expect((await check(order)).body).toMatchObject({
      orderKey: order.orderKey,
      verdict: 'quorum',
      signable: true,
    });
    expect(pdf.toString('latin1').replaceAll('\0', '')).toContain(
      `/verification/${codeOf(order.certificate ?? '')}`,
    );
  });

  it('the public verification page and the PDF show that a superseded or withdrawn order cannot be signed', async () => {
    const first = await desk.decide(orderOf('alone'));
    const { body: second } = await desk.call('POST', `/v1/orders/${first.orderKey}/revalidate`);
    expect((await check(first)).body).toMatchObject({ superseded: true, signable: false });
    expect((await check(second)).body).toMatchObject({ superseded: false, signable: true });
    await desk.call('POST', `/v1/orders/${first.orderKey}/not-signed`);
    expect((await check(second)).body).toMatchObject({ signingState: 'withdrawn', signable: false });
    expect((await check(second, 'text/html')).text).toContain('<h1>Retirada: a ordem não pode ser assinada');
    if (!hasPoppler) return;
    const pages = pagesOf(await pdfOf(desk, first.orderKey));
    expect(pages[0]).toMatch(/RETIRADA .* Ninguém mais pode assiná-la/);
    expect(pages.join(' ')).not.toMatch(/pode ser assinad|Quem assina:/);
  });

  it("the public verification page returns 404 for a wrong verification code or another order's code", async () => {
    const code = codeOf(order.certificate ?? '').replace(/.$/, (last) => (last === '0' ? '1' : '0'));
    expect((await check(order, undefined, code)).status).toBe(404);
    expect((await check({ ...order, orderKey: 'ord_00000000000000000000000000' })).status).toBe(404);
  });
});

it("a request for an order's PDF gets 409 while the order is undecided, and 404 if it comes from another area", async () => {
  const { orderKey } = await desk.until((await desk.place(orderOf('unread_rule'))).orderKey, isWaiting);
  expect((await desk.call('GET', `/v1/orders/${orderKey}/document`)).status).toBe(409);
  const as = await desk.token('CRD02', 'orders:read');
  expect((await desk.call('GET', `/v1/orders/${order.orderKey}/document`, { as })).status).toBe(404);
});
