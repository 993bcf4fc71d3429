import fc from 'fast-check';
import { expect } from 'vitest';
import type { CheckOptions, PdfCheck } from '../../../src/signed-pdf/contract.ts';
import {
  contractPdf,
  objectOf,
  signPdf,
  timestampPdf,
  updatePdf,
  withCrls,
} from '../builders/signed-pdfs.ts';
import { crlOf, inDays, issue, testAuthority } from '../builders/signing-authority.ts';

const kinds = ['flip', 'digit', 'signature', 'delete', 'insert', 'copy', 'cut', 'redefine'] as const;
const words = ['<<', '>>', '[', '(', ' 4 0 R', '%%EOF\n', '99999999999', '/V', 'null', '\nendobj\n', '-1'];
type Mutation = { kind: (typeof kinds)[number]; place: number; size: number };

const mutate = (pdf: Buffer, { kind, place, size }: Mutation): Buffer => {
  const text = pdf.toString('latin1');
  // Choose the position within a match of `pattern`. Most of a signed PDF is padding, where uniformly random
  // mutations would mostly land.
  const among = (pattern: RegExp): number => {
    const runs = [...text.matchAll(pattern)];
    const run = runs[place % runs.length];
    return run ? run.index + ((place >> 8) % run[0].length) : 0;
  };
  const splice = (at: number, removed: number, added: string): Buffer =>
    Buffer.from(text.slice(0, at) + added + text.slice(at + removed), 'latin1');
  const at = among(/[^\s0]{1,40}/g);
  if (kind === 'flip') return splice(at, 1, String.fromCharCode(text.charCodeAt(at) ^ (1 << (size % 8))));
  if (kind === 'digit') return splice(among(/\b\d{1,10}\b/g), 1, String(size % 10));
  if (kind === 'signature') return splice(among(/(?!0{8})[\da-f]{64}/g), 1, (size % 16).toString(16));
  if (kind === 'delete') return splice(at, size, '');
  if (kind === 'insert') return splice(at, 0, words[size % words.length] ?? '');
  if (kind === 'copy') return splice(at, 0, text.slice(Math.max(0, at - size), at));
  if (kind === 'cut') return pdf.subarray(0, at);
  const number = 4 + (size % 2);
  return updatePdf(pdf, { [number]: objectOf(pdf, number).replace(/40\.|Helvetica/, '90.') });
};

/**
 * Verifies seeded mutations of signed PDFs, and counts the results by result code. A PDF reported as `valid`
 * must still contain the contract's text and the bytes that each reported signer signed. Mutating an invalid
 * PDF must never make it valid.
 */
export const runMutations = async (
  check: (pdf: Buffer, options: CheckOptions) => Promise<PdfCheck>,
  { runs, seed }: { runs: number; seed: number },
): Promise<Record<string, number>> => {
  const { person, tsa, ca, trust } = testAuthority();
  const [helena, otavio] = [person('HELENA', '90000030163'), person('OTAVIO', '90000030244')];
  const contract = contractPdf();
  const once = signPdf(contract, helena, { timestamp: { by: tsa, at: inDays(-1) } });
  const twice = signPdf(once, otavio, { rect: [60, 100, 260, 150], ber: true });
  const fake = issue('AC de Teste', undefined, { ca: true });
  const good = [once, twice, timestampPdf(withCrls(twice, [crlOf(ca)]), tsa, inDays(0))];
  const bad = [
    signPdf(contract, person('RITA', '90000030325', {}, fake), { chain: [fake] }),
    signPdf(contract, person('RITA', '90000030325', { until: inDays(-1) }), { at: inDays(-2) }),
  ];
  const signedBy: Record<string, Buffer> = { 90000030163: once, 90000030244: twice };
  const unsigned = (pdf: Buffer, { length }: Buffer): string => {
    const text = pdf.toString('latin1', 0, length);
    const start = text.lastIndexOf('/Contents <');
    return text.slice(0, start) + text.slice(text.indexOf('>', start));
  };
  const mutation = fc.record({
    kind: fc.constantFrom(...kinds),
    place: fc.nat(),
    size: fc.integer({ min: 1, max: 255 }),
  });
  const cases = fc.tuple(
    fc.constantFrom(...good, ...bad),
    fc.array(mutation, { minLength: 1, maxLength: 2 }),
  );
  const counts: Record<string, number> = {};
  for (const [file, mutations] of fc.sample(cases, { numRuns: runs, seed, unbiased: true })) {
    const pdf = mutations.reduce(mutate, file);
    const { code, reason, signatures } = await check(pdf, { trust, now: new Date() });
    const about = JSON.stringify(mutations);
    counts[code] = (counts[code] ?? 0) + 1;
    expect(reason, about).not.toMatch(/seconds|memory/);
    if (signatures.some(({ doubts }) => doubts)) expect(objectOf(pdf, 4), about).toBe(objectOf(contract, 4));
    for (const { cpf } of signatures.filter(({ status }) => status === 'valid')) {
      const original = signedBy[cpf ?? ''];
      expect(original && unsigned(pdf, original) === unsigned(original, original), about).toBe(true);
      expect([objectOf(pdf, 4), objectOf(pdf, 5)], about).toEqual([
        objectOf(contract, 4),
        objectOf(contract, 5),
      ]);
    }
  }
  return counts;
};
