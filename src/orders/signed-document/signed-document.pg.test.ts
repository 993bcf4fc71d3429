// @module-tag slow
import { hash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { type MandatesDesk, openMandatesDesk } from '../../../test/services/builders/mandates.ts';
import { hasPoppler, pagesOf } from '../../../test/services/builders/presented.ts';
import {
  contractPdf,
  nextObject,
  signPdf,
  timestampPdf,
} from '../../../test/services/builders/signed-pdfs.ts';
import {
  cmsOf,
  crlOf,
  inDays,
  pem,
  testAuthority,
} from '../../../test/services/builders/signing-authority.ts';
import { register } from '../../entry/signatures/cli.ts';
import { removeExpiredMandates } from '../../mandates/jobs.ts';
import { eraseOrders, ordersOfPerson } from '../erasure.ts';
import type { OrderView } from '../view/view.ts';
import type { SignedDocument } from './schema.ts';

const authority = testAuthority();
const [anaCpf, biaCpf] = [cpfNumber(1), cpfNumber(2)];
const [ana, bia] = [authority.person('ANA REIS', anaCpf), authority.person('BIA LUZ', biaCpf)];
let contract: Buffer;
let named: { sha256: string; length: number };
// Each test gets its own contract, because a signature that is reused in another order needs a confirmation.
beforeEach(({ task }) => {
  contract = contractPdf([`CONTRATO ${task.id}`]);
  named = { sha256: hash('sha256', contract), length: contract.length };
});
/**
 * Signing options with a different `subFilter`, so that two signatures by one person in the same second have
 * different bytes.
 */
const otherTool = { subFilter: 'adbe.pkcs7.detached' };
const signedByBoth = (pdf: Buffer): Buffer => signPdf(signPdf(pdf, ana), bia);

let desk: MandatesDesk;
let folder: string;
let trust: string;
let companies = 0;

const storeCompany = async (cnpj: string, people = [anaCpf, biaCpf]): Promise<string> => {
  const all = [...people, cpfNumber(3)].map((cpf, n) => ({ cpf, name: `Pessoa ${n}`, role: 'diretor' }));
  const rules = [{ power: '*', signers: [{ diretor: 2 }] }];
  await desk.apply({ companies: [{ cnpj, name: 'Empresa Ltda', people: all, rules }] });
  return cnpj;
};

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lastro-signed-'));
  trust = await authority.writeTrust(folder);
  desk = await openMandatesDesk({ SIGNATURE_TRUST: trust });
  await storeCompany(cnpjNumber(0));
});
afterAll(async () => {
  await desk.close();
  await rm(folder, { recursive: true });
});

type Answer = OrderView & { signedDocument: SignedDocument; reason?: string };

const newOrder = async (change: object = { contract: named }, cnpj = cnpjNumber(0)): Promise<string> =>
  (await desk.orderFor(cnpj, change)).orderKey;
const send = async (orderKey: string, pdf: Buffer, route = 'signed-document', as?: string) =>
  desk.upload<Answer>(`/v1/orders/${orderKey}/${route}`, as ?? (await desk.own()), pdf);
const listed = async (orderKey: string): Promise<SignedDocument[]> => {
  const path = `/v1/orders/${orderKey}/signed-documents`;
  return (await desk.call<{ items: SignedDocument[] }>('GET', path, { as: await desk.own() })).body.items;
};
const reviewer = (): Promise<string> => desk.own('orders:read orders:review');
const confirm = (orderKey: string, pdf: Buffer, as: string) =>
  desk.call<Answer>('POST', `/v1/orders/${orderKey}/signed-documents/${hash('sha256', pdf)}/confirm`, { as });

describe("an order's contract", () => {
  it('an order accepts only the contract file that it names, and its contract cannot be replaced', async () => {
    const orderKey = await newOrder();
    expect(await send(orderKey, contractPdf(['OUTRO']), 'contract')).toMatchObject({
      status: 409,
      body: { reason: 'other_contract' },
    });
    expect((await send(orderKey, contract, 'contract')).body.contract).toEqual(named);
  });

  it('a contract upload is refused if the order states a different length', async () => {
    const orderKey = await newOrder({ contract: { ...named, length: named.length + 1 } });
    expect((await send(orderKey, contract, 'contract')).body.reason).toBe('other_contract');
  });

  it.skipIf(!hasPoppler)("the order's PDF shows the contract's hash", async () => {
    const headers = { authorization: `Bearer ${await desk.own()}` };
    const response = await fetch(`${desk.url}/v1/orders/${await newOrder()}/document`, { headers });
    const [page = ''] = pagesOf(Buffer.from(await response.arrayBuffer()));
    expect(page.replaceAll(/\s/g, '')).toContain(`SHA-256${named.sha256},${named.length}bytes`);
  });

  it("an upload can set an order's contract only until signing begins", async () => {
    const [early, late] = [await newOrder({}), await newOrder({})];
    expect((await send(early, contract, 'contract')).body.contract).toEqual(named);
    expect((await send(early, signedByBoth(contract))).body.signingState).toBe('signed');
    await send(late, signedByBoth(contract));
    expect((await send(late, contract, 'contract')).body.reason).toBe('signing_started');
  });

  it("a signature in an uploaded PDF awaits a person's confirmation if it was made before the contract was attached to the order", async () => {
    const orderKey = await newOrder({});
    await desk.db.query(
      `UPDATE envelopes SET data_criacao = now() - interval '1 day' WHERE envelope_id = $1`,
      [orderKey],
    );
    await send(orderKey, contract, 'contract');
    const { body } = await send(orderKey, signPdf(contract, ana, { at: new Date(Date.now() - 3_600_000) }));
    expect(body.signedDocument.standings).toEqual(['awaits_confirmation']);
  });
});

describe('a signed PDF', () => {
  it('a signed PDF counts once if uploaded twice, and a later PDF completes the order and can be downloaded', async () => {
    const orderKey = await newOrder();
    const first = signPdf(contract, ana);
    const [{ body }] = await Promise.all([send(orderKey, first), send(orderKey, first)]);
    expect(body).toMatchObject({ signingState: 'awaiting_signatures', signedDocument: { match: 'matches' } });
    const second = signPdf(first, bia);
    const signed = (await send(orderKey, second)).body;
    expect(signed).toMatchObject({
      signingState: 'signed',
      signedDocument: { standings: ['counts', 'counts'] },
    });
    expect(signed.signing?.signatures).toHaveLength(2);
    expect(signed.timeline.filter(({ type }) => type === 'document_received')).toHaveLength(2);
    const headers = { authorization: `Bearer ${await desk.own()}` };
    const file = await fetch(`${desk.url}/v1/orders/${orderKey}/papers/${hash('sha256', second)}`, {
      headers,
    });
    expect(Buffer.from(await file.arrayBuffer()).equals(second)).toBe(true);
  });

  it('a different document signed by the same people is refused', async () => {
    const orderKey = await newOrder();
    expect(await send(orderKey, signedByBoth(contractPdf(['OUTRO'])))).toMatchObject({
      status: 422,
      body: { reason: 'other_contract' },
    });
    expect(await listed(orderKey)).toEqual([]);
    expect((await desk.order(orderKey, { as: await desk.own() })).signing?.signatures).toEqual([]);
  });

  it('if the order names no contract, a signed PDF counts only after a person confirms it', async () => {
    const orderKey = await newOrder({});
    const pdf = signedByBoth(contract);
    expect((await send(orderKey, pdf)).body).toMatchObject({
      signing: { signatures: [] },
      signedDocument: { match: 'unconfirmed' },
    });
    expect((await confirm(orderKey, pdf, await desk.own())).status).toBe(403);
    expect((await confirm(orderKey, contract, await reviewer())).status).toBe(404);
    expect((await confirm(orderKey, pdf, await reviewer())).body).toMatchObject({
      signingState: 'signed',
      signedDocument: { match: 'confirmed' },
    });
  });

  it('an uploaded PDF adds no signature to the order for a company seal or certificate, an untrusted signer or a signature older than the order', async () => {
    const signers = [
      authority.seal('PLATAFORMA', cnpjNumber(50)),
      authority.company('EMPRESA', cnpjNumber(0), anaCpf),
      testAuthority().person('ANA REIS', anaCpf),
    ];
    const old = signPdf(contract, bia, { at: new Date(Date.now() - 3_600_000) });
    const { body } = await send(
      await newOrder(),
      signers.reduce((pdf, signer) => signPdf(pdf, signer), old),
    );
    expect(body.signedDocument.standings).toEqual([
      'before_order',
      'seal',
      'company_certificate',
      'not_valid',
    ]);
    expect(body.signing?.signatures).toEqual([]);
  });

  it('if a signer has since lost the power, a signature with only a claimed time needs a review, but one with a trusted timestamp counts', async () => {
    const cnpj = await storeCompany(cnpjNumber(++companies));
    const [claimed, stamped] = [await newOrder(undefined, cnpj), await newOrder(undefined, cnpj)];
    // Wait a second, because signing times are in whole seconds and must be later than the orders' decisions.
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    const timestamp = { by: authority.tsa, at: new Date() };
    const withTimestamps = signPdf(signPdf(contract, ana, { timestamp }), bia, { timestamp });
    const withClaims = signPdf(signPdf(contract, ana, otherTool), bia);
    await storeCompany(cnpj, [biaCpf]);
    expect((await send(stamped, withTimestamps)).body.signingState).toBe('signed');
    expect((await send(claimed, withClaims)).body).toMatchObject({
      signingState: 'awaiting_signatures',
      signedDocument: { standings: ['unconfirmed', 'counts'] },
    });

    // The order is on hold as `changed` while a worker follows the new mandate, which can happen at any moment here.
    const followed = await desk.until(claimed, ({ signing }) => signing?.hold?.reason !== 'changed', {
      as: await desk.own(),
    });
    expect(followed.signing?.hold?.reason).toBe('needs_review');
  });

  it("a signed document upload requires the write scope, the order's area and a PDF body", async () => {
    const orderKey = await newOrder();
    const pdf = signedByBoth(contract);
    const otherArea = await desk.token('CRD01', 'orders:read orders:write');
    expect((await send(orderKey, pdf, undefined, otherArea)).status).toBe(404);
    expect((await send(orderKey, pdf, undefined, await desk.own('orders:read'))).status).toBe(403);
    expect((await send(orderKey, Buffer.from('texto'))).status).toBe(422);
  });

  it('a signed PDF is found by the CPF of any signer, and is deleted with its order', async () => {
    const orderKey = await newOrder({});
    await send(await newOrder(), contract, 'contract');
    const stranger = cpfNumber(77);
    const pdf = signPdf(contract, authority.person('CAIO DIAS', stranger));
    await send(orderKey, pdf);
    const orders = await ordersOfPerson(desk.db, stranger, new Date());
    expect(orders.map(({ orderId }) => orderId)).toEqual([orderKey]);
    await eraseOrders(desk.db, orders, { by: 'test', at: new Date(), reference: 'test' });
    const { store } = desk.parts.store;
    const clock = () => new Date(Date.now() + 2 * 86_400_000);
    await removeExpiredMandates({ db: desk.db, store, clock, retentionDays: 3_650 });
    const kept = await Array.fromAsync(store.list('mandates/documents/'), ({ key }) => key.slice(-64));
    expect(kept).toContain(named.sha256);
    expect(kept).not.toContain(hash('sha256', pdf));
  });
});

describe('a signature that may have been given for another order', () => {
  it('a PDF sent to two orders at once completes only one of them, and completes the other only after a person confirms it', async () => {
    const orders = [await newOrder(), await newOrder({ contract: named, amountCents: 900_000_000 })];
    const pdf = signedByBoth(contract);
    const tokens = [await desk.own(), await desk.own('orders:write orders:read')];
    const answers = await Promise.all(orders.map((key, n) => send(key, pdf, undefined, tokens[n])));
    const [first = '', second = ''] =
      answers[0]?.body.signingState === 'signed' ? orders : orders.toReversed();
    const copy = timestampPdf(pdf, authority.tsa, inDays(0));
    expect((await send(second, copy)).body.signing?.signatures).toEqual([]);
    const waiting = { match: 'unconfirmed', otherOrders: [first] };
    expect(await listed(second)).toMatchObject([waiting, waiting]);
    expect((await confirm(second, pdf, await reviewer())).body.signingState).toBe('signed');
    expect((await send(first, copy)).body.signedDocument).toMatchObject({
      match: 'matches',
      otherOrders: [],
    });
  });

  it('new signatures on a contract that another order used need no confirmation', async () => {
    await send(await newOrder(), signedByBoth(contract));
    const again = signPdf(signPdf(contract, ana, otherTool), bia);
    expect((await send(await newOrder(), again)).body.signingState).toBe('signed');
  });

  it('a signature whose claimed time has no time zone counts only after a person confirms it, even if a timestamp is added later', async () => {
    const orderKey = await newOrder();
    const old = signPdf(contract, ana, { at: inDays(-300), local: true });
    for (const pdf of [old, timestampPdf(old, authority.tsa, inDays(0))])
      expect((await send(orderKey, pdf)).body.signedDocument.standings).toEqual(['awaits_confirmation']);
  });
});

describe('a timestamp that was added later', () => {
  const stampedLater = (days: number): Buffer => {
    const at = inDays(days);
    return timestampPdf(signPdf(signPdf(contract, ana, { at }), bia, { at }), authority.tsa, inDays(0));
  };

  it('a signature made before the order was created does not count, even if a timestamp is added later', async () => {
    const { body } = await send(await newOrder(), stampedLater(-3));
    expect(body.signedDocument.standings).toEqual(['before_order', 'before_order']);
  });

  it("signatures made after the order was created count if the PDF is timestamped later, unless they predate the contract's attachment", async () => {
    const [orderKey, unnamed] = [await newOrder(), await newOrder({})];
    await desk.db.query(
      `UPDATE envelopes SET data_criacao = now() - interval '1 day' WHERE envelope_id = ANY($1)`,
      [[orderKey, unnamed]],
    );
    await send(unnamed, contract, 'contract');
    expect((await send(orderKey, stampedLater(-0.1))).body.signingState).toBe('signed');
    expect((await send(unnamed, stampedLater(-0.1))).body.signedDocument.match).toBe('unconfirmed');
  });
});

it('stores the verification result of a PDF that has a NUL and an unpaired surrogate in a field name', async () => {
  const value = nextObject(contract);
  const field = `<< /Subtype /Widget /FT /Sig /T <FEFF00410000D800> /Rect [0 0 0 0] /V ${value} 0 R >>`;
  const { body } = await send(await newOrder(), signPdf(contract, ana, { objects: { [value + 2]: field } }));
  expect(body.signedDocument.standings).toEqual(['counts']);
});

describe('a signature check without an order', () => {
  const act = { company: cnpjNumber(0), power: 'sign_credit_contract', amount: '100.00' };

  it('the signature check route reports whether the signers have enough authority, and rejects an unknown power or missing parameters', async () => {
    const as = await desk.own('mandates:read');
    const check = (query: Record<string, string>) =>
      desk.upload(`/v1/signatures/check?${new URLSearchParams(query)}`, as, signPdf(contract, ana));
    expect((await check(act)).body).toMatchObject({ status: 'valid', authority: 'insufficient' });
    expect((await check({ ...act, power: 'sign_credit' })).status).toBe(422);
    expect((await check({ company: act.company })).status).toBe(422);
  });

  it('`lastro signatures check` exits with 0 only if the file is valid and the authority is sufficient', async () => {
    const run = async (pdf: Buffer, flags: string[]): Promise<[unknown, string]> => {
      await writeFile(join(folder, 'signed.pdf'), pdf);
      const args = ['signatures', 'check', join(folder, 'signed.pdf'), ...flags];
      const { stdout, exitCode } = await runCommand(register, args, {
        pool: desk.db,
        env: { SIGNATURE_TRUST: trust },
      });
      return [exitCode, stdout];
    };
    const flags = Object.entries(act).flatMap(([name, value]) => [`--${name}`, value]);
    expect(await run(signedByBoth(contract), flags)).toEqual([
      0,
      expect.stringContaining('authority sufficient'),
    ]);
    expect(await run(signPdf(contract, ana), flags)).toEqual([1, expect.stringContaining('Missing: ')]);
    expect(await run(contract, ['--json'])).toEqual([1, expect.stringContaining('"signatures":[]')]);

    expect(await run(contract, flags)).toEqual([1, expect.stringContaining('authority insufficient')]);
    expect(await run(cmsOf(contract, ana), flags)).toEqual([
      1,
      expect.stringContaining('authority undetermined'),
    ]);
    expect((await run(signPdf(contract, authority.seal('SELO', cnpjNumber(443))), []))[1]).toContain(
      "from the platform's record",
    );
  });

  it('`lastro signatures check` gives one verdict for each of several files, or of a folder', async () => {
    const day = await mkdtemp(join(folder, 'day-'));
    const [signed, unsigned] = [join(day, 'a.PDF'), join(await mkdtemp(join(day, 'later-')), 'b.pdf')];
    const run = async (...args: string[]) => {
      const options = { pool: desk.db, env: { SIGNATURE_TRUST: trust } };
      const { exitCode: code, ...output } = await runCommand(
        register,
        ['signatures', 'check', ...args],
        options,
      );
      return { ...output, code };
    };
    await writeFile(join(day, 'notes.txt'), '');
    expect(await run(day)).toMatchObject({ code: 2, stderr: expect.stringContaining('found none') });

    await writeFile(signed, signedByBoth(contract));
    const stdout = expect.stringContaining(`${signed}\nvalid: `);
    expect(await run(day)).toMatchObject({ code: 0, stdout });
    expect(await run(unsigned, signed)).toEqual({
      code: 2,
      stdout,
      stderr: `cannot read ${unsigned} (ENOENT)\n`,
    });

    await writeFile(unsigned, contract);
    const both = await run(day, '--json');
    expect(both.code).toBe(1);
    expect(
      both.stdout
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ).toMatchObject([
      { file: signed, code: 'valid' },
      { file: unsigned, code: 'unsigned' },
    ]);
  });
});

describe('a change of the trust store', () => {
  let minutes = 0;
  /** Replaces the trust store, and advances the clock past the API's one-minute cache. */
  const replaceTrust = async (text: string): Promise<void> => {
    await writeFile(trust, text);
    const [now, shift] = [Performance.prototype.now.bind(performance), ++minutes * 61_000];
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + shift);
    onTestFinished(() => clock.mockRestore());
  };

  it('a signature with a revoked certificate is removed from an open order, and the person can sign again', async () => {
    const [orderKey, alone, waiting] = [await newOrder(), await newOrder(), await newOrder({})];
    const stolen = authority.person('ANA REIS', anaCpf);
    const first = signPdf(contract, stolen);
    const both = signPdf(first, bia);
    for (const key of [orderKey, alone]) await send(key, first);
    expect((await confirm(alone, first, await reviewer())).body.signing?.signatures).toHaveLength(1);
    await send(waiting, both);
    const crl = crlOf(authority.ca, { revoked: [{ identity: stolen, at: inDays(-2) }] });
    await replaceTrust(authority.trustPem + pem('X509 CRL', crl));
    expect((await send(orderKey, signPdf(contract, bia))).body.signingState).toBe('awaiting_signatures');
    expect((await listed(orderKey)).map(({ check }) => check.code)).toEqual(['revoked', 'valid']);
    expect((await send(alone, first)).body.signing?.signatures).toEqual([]);
    expect((await confirm(waiting, both, await reviewer())).body).toMatchObject({
      signingState: 'awaiting_signatures',
      signedDocument: { standings: ['not_valid', 'counts'] },
    });
    expect((await send(orderKey, signPdf(contract, ana))).body.signingState).toBe('signed');
  });

  it("a message says who is missing once a revoked certificate has taken an order's only signature", async () => {
    const orderKey = await newOrder();
    const stolen = authority.person('ANA REIS', anaCpf);
    const pdf = signPdf(contract, stolen);
    await send(orderKey, pdf);

    const crl = crlOf(authority.ca, { revoked: [{ identity: stolen, at: inDays(-2) }] });
    await replaceTrust(authority.trustPem + pem('X509 CRL', crl));
    const { signing } = (await send(orderKey, pdf)).body;
    await send(orderKey, pdf);

    const { rows } = await desk.db.query<{ message: object }>(
      `SELECT corpo::json AS message FROM mensagens
       WHERE envelope_id = $1 AND corpo::json->>'type' = 'envelope.partially_signed' ORDER BY sequencia`,
      [orderKey],
    );
    expect(signing?.missing[0]?.anyOf).toHaveLength(3);
    expect(rows.map(({ message }) => message)).toMatchObject([
      { signatures: [{ document: anaCpf }] },
      { signatures: [], missing: signing?.missing },
    ]);
  });

  it('a known revocation still applies after its CRL is gone, except to a signature with an earlier timestamp', async () => {
    const [orderKey, other] = [await newOrder(), await newOrder()];
    await desk.db.query(
      `UPDATE envelopes SET data_criacao = now() - interval '3 days' WHERE envelope_id = $1`,
      [other],
    );
    const stolen = authority.person('ANA REIS', anaCpf);
    const pdf = signPdf(signPdf(contract, stolen), bia);
    const crl = crlOf(authority.ca, { revoked: [{ identity: stolen, at: inDays(-1) }] });
    await replaceTrust(authority.trustPem + pem('X509 CRL', crl));
    await send(orderKey, pdf);
    await replaceTrust(authority.trustPem);
    expect((await send(orderKey, pdf)).body.signedDocument.standings).toEqual(['not_valid', 'counts']);
    const codeOf = async (file: Buffer) => (await send(other, file)).body.signedDocument.check.code;
    expect(await codeOf(signPdf(contract, stolen, otherTool))).toBe('revoked_since');
    const at = inDays(-2);
    expect(await codeOf(signPdf(contract, stolen, { at, timestamp: { by: authority.tsa, at } }))).toBe(
      'valid',
    );
  });

  it('a signature is removed from an open order when its root certificate leaves the trust store', async () => {
    const [orderKey, removed] = [await newOrder(), testAuthority()];
    await replaceTrust(authority.trustPem + removed.trustPem);
    const { body } = await send(orderKey, signPdf(contract, removed.person('ANA REIS', anaCpf)));
    expect(body.signedDocument.standings).toEqual(['counts']);
    await replaceTrust(authority.trustPem);
    expect((await send(orderKey, signPdf(contract, bia))).body.signingState).toBe('awaiting_signatures');
  });

  it('an upload returns 503 while the trust store is unreadable', async () => {
    const orderKey = await newOrder();
    await replaceTrust('');
    expect(await send(orderKey, signPdf(contract, ana))).toMatchObject({
      status: 503,
      body: { reason: 'trust_store_unreadable' },
    });
  });
});
