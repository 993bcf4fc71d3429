// @module-tag slow
import { describe, expect, it } from 'vitest';
import {
  contractPdf,
  type SignOptions,
  signPdf,
  timestampPdf,
  withCrls,
} from '../../test/services/builders/signed-pdfs.ts';
import {
  type CrlOptions,
  crlOf,
  der,
  distributionPoint,
  extension,
  generalizedTime,
  type Identity,
  inDays,
  integer,
  issue,
  otherName,
  type Profile,
  sequence,
  testAuthority,
  timeStamping,
} from '../../test/services/builders/signing-authority.ts';
import type { CheckCode, CheckOptions } from './contract.ts';
import { examinePdf } from './examine.ts';

const authority = testAuthority();
const { root, ca, tsa, trust } = authority;
const [cpf, otherCpf, cnpj] = ['90000030163', '90000030244', '11222333000181'];
const person = (profile?: Profile, by?: Identity) => authority.person('HELENA PRADO', cpf, profile, by);
const helena = person();
const signed = (signer: Identity, options?: SignOptions) => signPdf(contractPdf(), signer, options);
const check = async (pdf: Buffer, options: Partial<CheckOptions> = {}) =>
  (await examinePdf(pdf, { trust, now: new Date(), ...options })).check;
const withLists = (...crls: Buffer[]) => ({ trust: { ...trust, crls: [crlOf(root), ...crls] } });
const stamped = (days: number, by = tsa): SignOptions => ({ timestamp: { by, at: inDays(days) } });

describe('the certificate holder', () => {
  const data = `01011980${cpf}00000`;
  it.for<[string, Identity, object]>([
    ['an e-CPF', helena, { holder: 'person', cpf, name: 'HELENA PRADO' }],
    ['a printable CPF', person({ otherNames: [otherName('2.16.76.1.3.1', data, 0x13)] }), { cpf }],
    ['the profile of 2024', issue('RITA', ca, { serialNumber: cpf }), { holder: 'person', cpf }],
    [
      'an e-CNPJ',
      authority.company('AURORA', cnpj, cpf),
      { holder: 'company', cpf: null, cnpj, name: 'AURORA' },
    ],
    ['a seal', authority.seal('PLATAFORMA', cnpj), { holder: 'seal', cpf: null, cnpj }],
    ['a CPF in the name only', issue(`RITA:${cpf}`, ca), { holder: 'unknown', cpf: null }],
    ['two different CPFs', person({ serialNumber: otherCpf }), { holder: 'unknown', cpf: null }],
    ['a CPF beside a CNPJ', person({ serialNumber: cnpj }), { holder: 'seal', cpf: null }],
  ])(
    "reads the holder's type (person, company, seal or unknown) and CPF or CNPJ from a signer's certificate: %s",
    async ([, signer, holder]) => {
      expect((await check(signed(signer))).signatures).toMatchObject([{ status: 'valid', ...holder }]);
    },
  );
});

describe('chains and algorithms', () => {
  const below = (issuer: Identity, ...chain: Identity[]) =>
    signed(person({}, issuer), { chain: [issuer, ...chain] });
  const last = issue('Last CA', root, { ca: true, pathLength: 0 });
  const constraint = extension('2.5.29.30', sequence());
  it.for<[string, CheckCode, () => Buffer]>([
    ['an embedded CA', 'valid', () => withCrls(below(last), [crlOf(last)])],
    [
      "gov.br's form",
      'valid',
      () => signed(person({ usage: 0x80 }), { ber: true, subFilter: 'adbe.pkcs7.detached' }),
    ],
    [
      'RSA with SHA-512',
      'valid',
      () => signed(person({ key: 2_048 }), { digest: 'sha512', subFilter: 'PBAD.PAdES' }),
    ],
    ['Ed25519', 'valid', () => signed(person({ key: 'ed25519' }), { digest: 'sha512' })],
    [
      "an embedded root with the anchor's name",
      'untrusted',
      () => below(issue('Raiz de Teste', undefined, { ca: true })),
    ],
    ['an issuer that is no CA', 'untrusted', () => below(issue('Person', ca, { usage: 0xc6 }))],
    [
      'a CA that may not sign certificates',
      'untrusted',
      () => below(issue('CA', ca, { ca: true, usage: 2 })),
    ],
    ['a chain beyond its path length', 'untrusted', () => below(issue('CA', last, { ca: true }), last)],
    ['name constraints', 'unsupported', () => below(issue('CA', ca, { ca: true, extensions: [constraint] }))],
    [
      'an unknown critical extension',
      'unsupported',
      () => signed(person({ extensions: [extension('2.999.2', der(5), true)] })),
    ],
    ['an expired CA', 'expired', () => below(issue('CA', ca, { ca: true, until: inDays(-1) }))],
    ['a certificate of the future', 'not_yet_valid', () => signed(person({ from: inDays(1) }))],
    ['a key for encryption', 'wrong_key_usage', () => signed(person({ usage: 0x20 }))],
    ["a timestamp authority's key", 'wrong_key_usage', () => signed(tsa)],
    ['SHA-1', 'weak_algorithm', () => signed(helena, { digest: 'sha1' })],
    ['a certificate signed with SHA-1', 'weak_algorithm', () => signed(person({ digest: 'sha1' }))],
    ['a short RSA key', 'weak_algorithm', () => signed(person({ key: 1_024 }))],
    ['an unknown format', 'unsupported', () => signed(helena, { subFilter: 'adbe.x509.rsa_sha1' })],
    ["another person's key", 'bad_signature', () => signed({ ...helena, key: person().key })],
  ])(
    'a PDF signature is valid only with a trusted certificate chain, a strong algorithm and the right key: %s gives the code %s',
    async ([, code, pdf]) => {
      expect((await check(pdf())).code).toBe(code);
    },
  );

  it('no signature is valid without a trust anchor', async () => {
    for (const store of [undefined, { ...trust, certificates: [ca.certificate] }])
      expect((await check(signed(helena), { trust: store })).code).toBe('no_trust_store');
  });
});

describe('signing time', () => {
  const expired = person({ until: inDays(-10) });
  const stranger = issue('Stranger', undefined, { purposes: [timeStamping] });
  const oldTsa = issue('Old', ca, { purposes: [timeStamping], until: inDays(-5) });
  it.for<[string, CheckCode, () => Buffer]>([
    ['a claimed time before expiry', 'expired', () => signed(expired, { at: inDays(-20) })],
    ['a timestamp before expiry', 'valid', () => signed(expired, stamped(-20))],
    ['a timestamp after expiry', 'expired', () => signed(expired, stamped(-2))],
    ['a document timestamp before expiry', 'valid', () => timestampPdf(signed(expired), tsa, inDays(-20))],
    [
      'a document timestamp before the signature',
      'expired',
      () => signPdf(timestampPdf(contractPdf(), tsa, inDays(-20)), expired),
    ],
    [
      "a stranger's document timestamp",
      'expired',
      () => timestampPdf(signed(expired), stranger, inDays(-20)),
    ],
    ["a stranger's timestamp", 'valid', () => signed(helena, stamped(-20, stranger))],
    ["a stranger's timestamp before expiry", 'expired', () => signed(expired, stamped(-20, stranger))],
    ["the signer's own timestamp", 'bad_timestamp', () => signed(helena, stamped(-20, helena))],
    ['a timestamp of the future', 'bad_timestamp', () => signed(helena, stamped(1))],
    [
      'a timestamp of other bytes',
      'bad_timestamp',
      () => signed(helena, { timestamp: { by: tsa, at: inDays(-1), over: Buffer.of(1) } }),
    ],
    ['an expired authority', 'expired', () => signed(expired, stamped(-20, oldTsa))],
    [
      'an expired authority, renewed in time',
      'valid',
      () => timestampPdf(signed(expired, stamped(-20, oldTsa)), tsa, inDays(-7)),
    ],
  ])(
    'trusted timestamps, not the claimed signing time, decide if a certificate was valid at signing: a signature with %s gives %s',
    async ([, code, pdf]) => {
      const ofTheTime = [-21, -8].map((day) => crlOf(ca, { from: inDays(day), until: inDays(day + 2) }));
      expect((await check(pdf(), withLists(crlOf(ca), ...ofTheTime))).code).toBe(code);
    },
  );

  it("a list from after a certificate's expiry does not show that it was not revoked", async () => {
    expect((await check(signed(expired, stamped(-20)))).code).toBe('revocation_unknown');
  });

  it("a signature is in doubt while its timestamp's authority may have been revoked", async () => {
    const otherCa = issue('AC do Tempo', root, { ca: true });
    const pdf = signed(helena, stamped(0, issue('Carimbo', otherCa, { purposes: [timeStamping] })));
    const store = { ...trust, certificates: [...trust.certificates, otherCa.certificate] };

    expect((await check(pdf, { trust: store })).code).toBe('revocation_unknown');
    expect((await check(withCrls(pdf, [crlOf(otherCa)]), { trust: store })).code).toBe('valid');
  });

  it('a trusted timestamp replaces the signing time that the signer claims', async () => {
    const [at, stamp] = [inDays(-30), inDays(-20)];
    const timeOf = async (options: SignOptions) => {
      const [one] = (await check(signed(helena, options))).signatures;
      return [one?.timeSource, new Date(one?.signedAt ?? 0)];
    };
    expect(await timeOf({ at })).toEqual(['claimed', at]);
    expect(await timeOf({ at, timestamp: { by: tsa, at: stamp } })).toEqual(['timestamp', stamp]);
  });
});

describe('revocation', () => {
  const revoking = (identity: Identity, more: CrlOptions = {}) =>
    crlOf(ca, { revoked: [{ identity, at: inDays(-10) }], ...more });
  const compromised = [
    { identity: helena, at: inDays(-10), extensions: [extension('2.5.29.24', generalizedTime(inDays(-30)))] },
  ];
  it.for<[string, CheckCode, SignOptions, Buffer]>([
    ['before the claimed time', 'revoked', {}, revoking(helena)],
    ['after the claimed time', 'revoked_since', { at: inDays(-20) }, revoking(helena)],
    ['after the timestamp', 'valid', stamped(-20), revoking(helena)],
    ['before the timestamp', 'revoked', { at: inDays(-20), ...stamped(-5) }, revoking(helena)],
    [
      'of a key compromised before the timestamp',
      'revoked',
      stamped(-20),
      crlOf(ca, { revoked: compromised }),
    ],
    ['in an outdated list', 'revoked', {}, revoking(helena, { from: inDays(-9), until: inDays(-8) })],
    ['of the CA', 'revoked', {}, crlOf(root, { revoked: [{ identity: ca, at: inDays(-3) }] })],
    ['of the timestamp authority', 'bad_timestamp', stamped(-20), revoking(tsa)],
    ['of someone else', 'valid', {}, revoking(person())],
  ])(
    'a PDF signature fails if a certificate that it relies on was revoked before any trusted timestamp: a revocation %s gives %s',
    async ([, code, options, crl]) => {
      expect((await check(signed(helena, options), withLists(crlOf(ca), crl))).code).toBe(code);
      expect((await check(withCrls(signed(helena, options), [crl]))).code).toBe(code);
    },
  );

  it.for<[string, Buffer[]]>([
    ['no list', []],
    ['an outdated list', [crlOf(ca, { from: inDays(-9), until: inDays(-8) })]],
    ['a list of the future', [crlOf(ca, { from: inDays(1) })]],
    ['a forged list', [crlOf({ ...ca, key: helena.key })]],
    ['a delta list', [crlOf(ca, { extensions: [extension('2.5.29.27', integer(1), true)] })]],
    [
      'a list of another partition',
      [crlOf(ca, { extensions: [extension('2.5.29.28', distributionPoint('http://ca.invalid/2'), true)] })],
    ],
  ])('without a usable revocation list (%s), a signature is in doubt', async ([, crls]) => {
    const [pdf, options] = [signed(helena), withLists(...crls)];
    expect(await check(pdf, options)).toMatchObject({
      status: 'indeterminate',
      signatures: [
        { doubts: [{ code: 'revocation_unknown', reason: expect.stringContaining('"AC de Teste"') }] },
      ],
    });
    expect((await check(withCrls(pdf, [crlOf(ca)]), options)).code).toBe('valid');
  });

  it('the revocation check finds the last of 100,000 CRL entries', async () => {
    const at = inDays(-3);
    const others = Array.from({ length: 100_000 }, (_, index) => ({
      identity: { serial: integer(0x20_00_00 + index) },
      at,
    }));
    const crl = crlOf(ca, { revoked: [...others, { identity: helena, at }] });
    expect((await check(signed(helena), withLists(crl))).code).toBe('revoked');
  });
});
