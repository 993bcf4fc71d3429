import { hash } from 'node:crypto';
import { PdfStream } from '@libpdf/core';
import type { CheckedSignature, CheckOptions, Outcome, PdfCheck } from './contract.ts';
import { type SignatureField, signaturesOf } from './document/fields.ts';
import { type Update, updatesAfter } from './document/history.ts';
import { loadRevision, type Revision } from './document/revision.ts';
import { resetDecodingBudget } from './document/stream-decoding.ts';
import { isP7s } from './file-type.ts';
import { checkLaterChanges, matchOf, stampsOf, textBeneath } from './later-changes.ts';
import { overall } from './overall.ts';
import { openP7s } from './p7s.ts';
import { bufferOf } from './pki/asn1.ts';
import { type Certificate, isSelfSigned, readCertificate } from './pki/certificate.ts';
import type { Validation } from './pki/chain.ts';
import { readCrl } from './pki/crl.ts';
import { trustTimestamp, verifyTimestamp } from './pki/timestamp.ts';
import { attempt, outcome, Refusal, readable, refusalOf } from './refusal.ts';
import {
  checkSignature,
  earliest,
  type Opened,
  openCms,
  openSignature,
  type Proof,
  p7s,
} from './signature.ts';

export type Examination = {
  readonly check: PdfCheck;
  /** The URLs of the CRLs that were missing. */
  readonly wantedCrls: readonly string[];
};

type Entry = { readonly field: SignatureField; readonly opened: Opened | Refusal };

/**
 * Caches the parsed certificates of this thread's last check, because ICP-Brasil's trust store has hundreds.
 */
let lastStore = new Map<string, { certificate: Certificate; isAnchor: boolean }>();

const parseStore = (certificates: readonly Uint8Array[]) => {
  const parsed = readable(certificates, (der) => {
    const known = lastStore.get(hash('sha256', der));
    const certificate = known?.certificate ?? readCertificate(der);
    return known ?? { certificate, isAnchor: isSelfSigned(certificate) };
  });
  lastStore = new Map(parsed.map((entry) => [entry.certificate.sha256, entry]));
  return parsed;
};

/** Reads the certificates or the CRLs of a PDF's document security store. */
const dssOf = ({ catalog, get, list }: Revision, key: string): Uint8Array[] =>
  list(get(catalog, 'DSS'), key).flatMap((item) =>
    item instanceof PdfStream ? [item.getDecodedData()] : [],
  );

const validationOf = (
  revision: Revision | undefined,
  entries: readonly Pick<Entry, 'opened'>[],
  { trust, now }: CheckOptions,
): Validation => {
  const stored = parseStore(trust?.certificates ?? []);
  const inDss = (key: string): Uint8Array[] => (revision ? dssOf(revision, key) : []);
  const embedded = entries.flatMap(({ opened }) =>
    opened instanceof Refusal ? [] : [opened.cms, ...opened.tokens],
  );
  const certificates = [
    ...stored.map(({ certificate }) => certificate),
    ...embedded.flatMap((cms) => cms.certificates),
    ...readable(inDss('Certs'), readCertificate),
  ];
  const embeddedCrls = readable([...inDss('CRLs'), ...embedded.flatMap(({ crls }) => crls)], readCrl);
  return {
    anchors: new Set(stored.filter(({ isAnchor }) => isAnchor).map(({ certificate }) => certificate.sha256)),
    stored: stored.map(({ certificate }) => certificate),
    certificates: [...new Map(certificates.map((one) => [one.sha256, one])).values()],
    crls: [...readable(trust?.crls ?? [], readCrl), ...embeddedCrls],
    embeddedCrls: new Set(embeddedCrls),
    now,
    wantedCrls: new Set(),
  };
};

/**
 * Checks signatures and document timestamps from newest to oldest, because a document timestamp proves the
 * time of everything before it.
 */
const checkEntries = (entries: readonly Entry[], updates: readonly Update[], validation: Validation) => {
  const signatures: CheckedSignature[] = [];
  const signers = new Map<string, CheckedSignature>();
  const caveats: string[] = [];
  const proofs: (Proof & { end: number })[] = [];
  let broken: Outcome | undefined;
  for (const { field, opened } of entries.toReversed()) {
    const archived = earliest(proofs.filter(({ end }) => end > field.end));
    if (!field.isTimestamp) {
      const laterChanges = () => checkLaterChanges(field, updates, signers);
      const signature = checkSignature(field, opened, { validation, laterChanges, archived });
      const isShown = updates.some((update) => stampsOf(update).includes(field.name));
      const covers = textBeneath(field, updates);
      signatures.unshift({
        ...signature,
        ...(isShown && { visible: true }),
        ...(covers.length > 0 && { covers }),
      });
      signers.set(field.name, signature);
      continue;
    }
    const timestamp =
      opened instanceof Refusal
        ? opened
        : attempt('It', () => verifyTimestamp(opened.cms, opened.content, validation.certificates));
    if (timestamp instanceof Refusal) {
      broken = outcome('bad_timestamp', `A document timestamp is not intact. ${timestamp.message}`);
      continue;
    }
    const trusted = attempt('It', () => trustTimestamp(timestamp, archived?.at, validation));
    if (trusted instanceof Refusal) caveats.push(`A document timestamp was ignored. ${trusted.message}`);
    else proofs.push({ at: timestamp.info.genTime, doubts: trusted, end: field.end });
  }
  return { signatures, signers, caveats, broken };
};

/** Ignores a platform's seal that is in doubt, if it shows nothing and follows a person's valid signature. */
const ignoreSeal = (
  signature: CheckedSignature,
  index: number,
  all: readonly CheckedSignature[],
): CheckedSignature => {
  const { holder, visible, doubts, reason } = signature;
  const followsPerson = all.slice(0, index).some((one) => one.holder === 'person' && one.status === 'valid');
  if (holder === 'person' || visible || !doubts || !followsPerson) return signature;

  return { ...signature, ignored: true, caveats: [`An invisible seal was ignored. ${reason}`] };
};

const resultOf = (
  checked: readonly CheckedSignature[],
  caveats: readonly string[],
  broken?: Outcome,
): PdfCheck => {
  const signatures = checked.map(ignoreSeal);
  return {
    ...overall(signatures, broken),
    caveats: [...new Set([...signatures.flatMap((signature) => signature.caveats), ...caveats])],
    signatures,
  };
};

const examineP7s = (file: Buffer, options: CheckOptions): Examination => {
  const { pdf, signers, caveats } = openP7s(file);
  const entries = signers.map((cms) => ({
    opened: attempt('The signature', () => openCms(cms, [cms.content ?? pdf], p7s)),
  }));
  const validation = validationOf(undefined, entries, options);

  const field = { name: '', claimedAt: undefined };
  const check = resultOf(
    entries.map(({ opened }) => checkSignature(field, opened, { validation })),
    caveats,
  );
  if (options.original)
    check.original = hash('sha256', pdf) === options.original.sha256.toLowerCase() ? 'matches' : 'differs';
  return { check, wantedCrls: [...validation.wantedCrls] };
};

const examineReadable = async (
  file: Buffer,
  options: CheckOptions,
  originalEnd?: number,
): Promise<Examination> => {
  if (isP7s(file)) return examineP7s(file, options);
  if (!file.subarray(0, 1_024).includes('%PDF-')) throw new Refusal('not_pdf', 'The file is not a PDF.');

  const whole = await loadRevision(file);
  const fields = signaturesOf(whole);
  const entries = fields.map((field) => ({
    field,
    opened: attempt('The signature', () => openSignature(file, field)),
  }));
  const ends = entries.filter(({ opened }) => !(opened instanceof Refusal)).map(({ field }) => field.end);
  const firstEnd = Math.min(file.length, ...ends);
  const updates = await updatesAfter(file, firstEnd, fields);
  const before =
    originalEnd !== undefined && originalEnd < firstEnd
      ? await updatesAfter(file.subarray(0, firstEnd), originalEnd, fields)
      : [];

  const validation = validationOf(whole, entries, options);
  const { signatures, signers, caveats, broken } = checkEntries(entries, [...before, ...updates], validation);
  const check = resultOf(signatures, caveats, broken);

  if (originalEnd !== undefined) {
    const after = originalEnd > firstEnd ? await updatesAfter(file, originalEnd, fields) : updates;
    check.original = matchOf([...before, ...after], signers);
  }
  return { check, wantedCrls: [...validation.wantedCrls] };
};

/** Checks a PDF or `.p7s` in this thread, without limits of time and memory. Other modules call `checkPdf`. */
export const examinePdf = async (bytes: Uint8Array, options: CheckOptions): Promise<Examination> => {
  resetDecodingBudget();
  const file = bufferOf(bytes);
  const { original } = options;
  const startsWithOriginal =
    original !== undefined &&
    original.length > 0 &&
    original.length <= file.length &&
    hash('sha256', file.subarray(0, original.length)) === original.sha256.toLowerCase();
  const { check, wantedCrls } = await examineReadable(
    file,
    options,
    startsWithOriginal ? original.length : undefined,
  ).catch((error: unknown): Examination => {
    const { code, message } = refusalOf(error, 'The PDF');
    return { check: { ...outcome(code, message), caveats: [], signatures: [] }, wantedCrls: [] };
  });
  if (original) check.original ??= startsWithOriginal ? 'unknown' : 'differs';
  return { check, wantedCrls };
};
