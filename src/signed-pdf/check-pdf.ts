import type { Config } from '../platform/config.ts';
import { connectionsOf } from '../platform/connections/connections.ts';
import { ExpectedError } from '../platform/errors.ts';
import type { RunInThread } from '../platform/fair-threads.ts';
import { Problem } from '../platform/http/problem.ts';
import { codeOf } from '../shared/errors.ts';
import {
  type CheckOptions,
  type PdfCheck,
  pdfLimits,
  type TextComparison,
  type TrustStore,
} from './contract.ts';
import { openCrlFetcher } from './crl-fetcher.ts';
import type { Examination } from './examine.ts';
import { outcome } from './refusal.ts';
import type { Task } from './worker.ts';

/**
 * Identifies the caller. Worker threads serve callers in rotation, so that a caller with many large files
 * does not delay the others.
 */
type Caller = { readonly caller?: string | undefined };

let threads: Promise<RunInThread<Task, unknown>> | undefined;

/** Runs a task in a worker thread. `beyond` gives its result if it runs out of time or memory. */
const inThread = async <Result>(
  caller: string,
  task: Task,
  beyond: (reason: string) => Result,
): Promise<Result> => {
  threads ??= import('../platform/fair-threads.ts').then(({ openFairThreads }) =>
    openFairThreads<Task, unknown>(new URL('./worker.ts', import.meta.url)),
  );
  const bytes = new Uint8Array(task.bytes);
  const limits = { timeoutMs: pdfLimits.seconds * 1_000, transfer: [bytes.buffer] };

  try {
    return (await (
      await threads
    )(caller, { ...task, bytes }, limits)) as Result;
  } catch (error) {
    if (error instanceof Error && error.name === 'AbortError')
      return beyond(`The check took more than ${pdfLimits.seconds} seconds.`);
    if (codeOf(error) === 'ERR_WORKER_OUT_OF_MEMORY') return beyond('The check needed too much memory.');
    throw error;
  }
};

const examine = async (
  bytes: Uint8Array,
  { caller = '', ...options }: CheckOptions & Caller,
): Promise<Examination> => {
  const beyond = (reason: string): Examination => ({
    check: {
      ...outcome('limit_exceeded', reason),
      caveats: [],
      signatures: [],
      ...(options.original && { original: 'unknown' }),
    },
    wantedCrls: [],
  });
  if (bytes.length > pdfLimits.bytes)
    return beyond(`The PDF is larger than ${pdfLimits.bytes / 1_048_576} MiB.`);
  return inThread(caller, { kind: 'examine', bytes, options }, beyond);
};

/** Compares the text of a signed PDF or `.p7s` with a contract's. Null if either cannot be read within `pdfLimits`. */
export const compareText = (contract: Uint8Array, signed: Uint8Array, caller = '') =>
  inThread<TextComparison | null>(caller, { kind: 'compare', bytes: signed, contract }, () => null);

/** Returns a PDF as it is, or the PDF inside a `.p7s`. Null if there is none. */
export const extractPdf = (bytes: Uint8Array, caller = '') =>
  inThread<Uint8Array | null>(caller, { kind: 'extract', bytes }, () => null);

/**
 * Checks the signatures of a PDF in a worker thread, within `pdfLimits` and without network requests. Whatever is wrong
 * with the file is a result, not an error.
 */
export const checkPdf = async (bytes: Uint8Array, options: CheckOptions & Caller): Promise<PdfCheck> =>
  (await examine(bytes, options)).check;

/** @throws ExpectedError if SIGNATURE_TRUST cannot be read */
export type PdfChecker = (
  bytes: Uint8Array,
  options?: Pick<CheckOptions, 'original'> & Caller,
) => Promise<PdfCheck>;

/**
 * Wraps a checker for HTTP routes. An unreadable trust store becomes the Problem `unavailable`, which reveals
 * no path.
 */
export const forRequests =
  (check: PdfChecker): PdfChecker =>
  (bytes, options) =>
    check(bytes, options).catch((error: unknown) => {
      if (!(error instanceof ExpectedError)) throw error;
      throw new Problem('unavailable', 'The trust store cannot be read. `lastro doctor` shows why.', {
        members: { reason: 'trust_store_unreadable' },
      });
    });

/**
 * Reload interval of the trust store, and thus the delay before renewed CRLs and removed roots take effect.
 */
const trustReloadMs = 60_000;

/** Gives the contents of SIGNATURE_TRUST, read on first use and again when they are a minute old. */
export const watchTrustStore = (path: string | undefined): (() => Promise<TrustStore | undefined>) => {
  let current: { store: Promise<TrustStore>; until: number } | undefined;
  return async () => {
    if (path === undefined) return undefined;
    if (!current || performance.now() > current.until) {
      const store = import('./pki/trust-store.ts').then(({ readTrustStore }) => readTrustStore(path));
      current = { store, until: performance.now() + trustReloadMs };
      store.catch(() => {
        current = undefined;
      });
    }
    return current.store;
  };
};

/**
 * `checkPdf` with an installation's trust store. It downloads the missing CRLs of certificates that chain to that store,
 * and loads nothing until the first check.
 */
export const openPdfChecker = (
  config: Pick<Config, 'SIGNATURE_TRUST' | 'LASTRO_CONNECTIONS'>,
  clock: () => Date = () => new Date(),
): PdfChecker => {
  const trustStore = watchTrustStore(config.SIGNATURE_TRUST);
  const fetchCrls = openCrlFetcher(() => connectionsOf(config).signatures.revocation ?? {});
  return async (bytes, { original, caller } = {}) => {
    const options = { original, caller, now: clock() };
    const trust = await trustStore();
    let { check, wantedCrls } = await examine(bytes, { ...options, trust });
    const asked = new Set<string>();
    const crls = [...(trust?.crls ?? [])];
    // Fetch in rounds: a timestamp counts only once its authority's CRL is available, and the signer's CRL
    // may then be needed too.
    for (let round = 0; trust && round < 3; round++) {
      const fetched = await fetchCrls(wantedCrls.filter((address) => !asked.has(address)));
      if (fetched.length === 0) break;
      for (const address of wantedCrls) asked.add(address);
      crls.push(...fetched);
      ({ check, wantedCrls } = await examine(bytes, { ...options, trust: { ...trust, crls } }));
    }
    return check;
  };
};
