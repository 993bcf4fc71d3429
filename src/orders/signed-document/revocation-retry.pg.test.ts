// @module-tag slow
import { hash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type ChangingDesk, openChangingDesk } from '../../../test/services/builders/changing-desk.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { contractPdf, signPdf } from '../../../test/services/builders/signed-pdfs.ts';
import { crlOf, inDays, pem, testAuthority } from '../../../test/services/builders/signing-authority.ts';
import { openTimestampServer } from '../../../test/services/servers/timestamp-server.ts';
import { register } from '../../entry/signatures/cli.ts';
import { openPdfChecker } from '../../signed-pdf/signed-pdf.ts';
import { retryRevocationChecks } from './revocation-retry.ts';

const { root, ca, tsa, person } = testAuthority();
const folder = await mkdtemp(join(tmpdir(), 'lastro-revocation-'));
const lists = await openTimestampServer(tsa);
const env = {
  SIGNATURE_TRUST: join(folder, 'trust.pem'),
  LASTRO_CONNECTIONS: JSON.stringify({ signatures: { revocation: { allowedNetworks: ['127.0.0.1/32'] } } }),
};

let desk: ChangingDesk;
let signers = 0;

beforeAll(async () => {
  const chain = [root, ca].map(({ certificate }) => pem('CERTIFICATE', certificate));
  await writeFile(env.SIGNATURE_TRUST, [...chain, pem('X509 CRL', crlOf(root))].join(''));
  desk = await openChangingDesk(env);
});
afterAll(async () => {
  await desk.close();
  await lists[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

/** Sends an order its contract, signed with a certificate whose revocation list is not published yet. */
const signWithoutList = async (options = {}) => {
  const [cpf, listPath] = [cpfNumber(++signers), `/${signers}.crl`];
  const signer = person('ANA', cpf, { crlUrl: lists.url + listPath });
  const { cnpj } = await desk.company(
    [{ cpf, name: 'Ana', role: 'diretor' }],
    [{ power: '*', allow: [{ diretor: 1 }] }],
  );
  const contract = contractPdf([`CONTRATO ${signers}`]);
  const order = await desk.orderFor(cnpj, {
    contract: { sha256: hash('sha256', contract), length: contract.length },
  });

  const pdf = signPdf(contract, signer, options);
  const path = `/v1/orders/${order.orderKey}`;
  const as = await desk.own();
  const received = (await desk.upload(`${path}/signed-document`, as, pdf)).body;

  return {
    order,
    pdf,
    received,
    publish: ({ isRevoked = false } = {}) =>
      lists.files.set(
        listPath,
        crlOf(ca, { revoked: isRevoked ? [{ identity: signer, at: inDays(-3) }] : [] }),
      ),
    file: async () => (await desk.call('GET', `${path}/signed-documents`, { as })).body.items[0],
    accept: async () => {
      const body = { reason: 'Conferido com a autoridade.', signatures: [0] };
      const step = `signed-documents/${hash('sha256', pdf)}/accept`;
      return desk.post(order, step, body, await desk.own('orders:read orders:review'));
    },
  };
};

/** Runs the job with an empty cache of lists, as after some minutes. */
const retry = () =>
  retryRevocationChecks({ ...desk.deps, checkPdf: openPdfChecker(desk.parts.config) }, new AbortController());

it.each([
  ['an invisible', {}],
  ['a visible', { rect: [300, 40, 400, 70] }],
])(
  '%s signature is unconfirmed until its revocation list arrives, and then counts by itself',
  async (_, options) => {
    const { order, received, publish, file } = await signWithoutList(options);
    expect(received).toMatchObject({
      state: 'awaiting_signatures',
      signedDocument: {
        standings: ['unconfirmed'],
        awaits: null,
        reviewable: [],
        check: { code: 'revocation_unknown' },
      },
    });

    await retry();
    expect((await desk.read(order)).state).toBe('awaiting_signatures');

    publish();
    await retry();
    expect((await desk.read(order)).state).toBe('signed');
    expect(await file()).toMatchObject({
      match: 'matches',
      standings: ['counts'],
      check: { status: 'valid' },
    });
  },
);

it('a signature never counts if the list shows that its certificate was revoked', async () => {
  const { order, publish, file, accept } = await signWithoutList();

  publish({ isRevoked: true });
  await retry();

  expect(await file()).toMatchObject({ standings: ['not_valid'], check: { code: 'revoked' } });
  expect((await accept()).status).toBe(409);
  expect((await desk.read(order)).state).toBe('awaiting_signatures');
});

it('a reviewer decides only after a day without the list', async () => {
  const { order, file, accept } = await signWithoutList({ at: inDays(-1.1) });
  const moveBack = (table: string, column: string, hours: number) =>
    desk.db.query(
      `UPDATE ${table} SET ${column} = ${column} - $2 * interval '1 hour' WHERE envelope_id = $1`,
      [order.orderKey, hours],
    );
  await moveBack('envelopes', 'data_criacao', 48);

  await moveBack('documentos_assinados', 'recebido_em', 23);
  expect(await accept()).toMatchObject({ status: 409, body: { reason: 'not_acceptable' } });

  await moveBack('documentos_assinados', 'recebido_em', 2);
  expect(await file()).toMatchObject({ standings: ['not_valid'], awaits: 'acceptance', reviewable: [0] });
  expect((await accept()).body.state).toBe('signed');
});

it('`signatures check` exits with 1 until the list shows that the certificate was not revoked', async () => {
  const { pdf, publish } = await signWithoutList();
  const path = join(folder, 'signed.pdf');
  await writeFile(path, pdf);
  const check = () => runCommand(register, ['signatures', 'check', path], { env });

  expect(await check()).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^indeterminate: .*no current CRL/),
  });

  publish();
  expect(await check()).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^valid/) });
});
