import { readContent } from '../../mandates/mandates.ts';
import type { JobContext } from '../../platform/jobs/jobs.ts';
import type { Log } from '../../platform/log.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';
import { isRevocationUnknown, overall } from '../../signed-pdf/signed-pdf.ts';
import { recheckOrder } from '../recheck/recheck.ts';
import { readSigning } from '../store/signing.ts';
import { predatesNaming } from './contract.ts';
import { dropRevoked, withKnownRevocations } from './revoked.ts';
import { needsNoConfirmation, reportStored, type SignedDocumentDeps } from './signed-document.ts';
import { isReliable } from './standings.ts';
import {
  readContract,
  readContractEvents,
  readFilesAwaitingCrls,
  readVerdict,
  writeVerdict,
} from './store.ts';

export type RevocationDeps = Pick<
  SignedDocumentDeps,
  'db' | 'jobs' | 'partners' | 'clock' | 'idOf' | 'keys' | 'store' | 'decisions' | 'sqsUrl' | 'checkPdf'
> & { log: Log };

/** Checks a stored file again. Only the signatures whose revocation status has become known get the new result. */
const retryFile = async (deps: RevocationDeps, orderKey: string, sha256: string): Promise<void> => {
  const { db, store, checkPdf, clock } = deps;
  const stored = await readVerdict(db, orderKey, sha256);
  const isAwaited = stored.check.signatures.map(
    (one) => isRevocationUnknown(one) && !isReliable(one, stored.accepted),
  );
  if (!isAwaited.includes(true)) return;

  const contract = await readContract(db, orderKey);
  const { original, ...found } = await checkPdf(await readContent(store, sha256), { original: contract });
  const today = await withKnownRevocations(db, found);
  const learned = today.signatures.map((one, index) =>
    isAwaited[index] && !isRevocationUnknown(one) ? one : undefined,
  );
  if (!learned.some(Boolean)) return;

  const isContract = original === 'matches' && !predatesNaming(today, await readContractEvents(db, orderKey));
  const actor = { author: 'lastro', requestId: newId('req', clock()) };
  const needsCheck = await transaction(db, async (tx) => {
    const order = await readSigning(tx, orderKey, { lock: true });
    if (order?.state !== 'awaiting_signatures') return false;

    const hasDropped = await dropRevoked(tx, order, new Map([[sha256, today]]), { ...actor, at: clock() });
    const verdict = await readVerdict(tx, orderKey, sha256);
    if (verdict.rejection) return hasDropped;

    const signatures = verdict.check.signatures.map((one, index) =>
      isRevocationUnknown(one) ? (learned[index] ?? one) : one,
    );
    const check = { ...today, ...overall(signatures), signatures };
    const matches =
      verdict.matches || (isContract && (await needsNoConfirmation(tx, order, { ...verdict, check })));
    await writeVerdict(tx, orderKey, { ...verdict, check, matches });
    return (await reportStored(deps, tx, order, { sha256, ...actor })) || hasDropped;
  });

  if (needsCheck) await recheckOrder(deps, orderKey, { ...actor, cause: 'signatures' });
};

/**
 * Checks again the signed files of open orders that lacked a revocation list, which downloads the list. A signature
 * that is then valid counts as of the day on which its file was received.
 */
export const retryRevocationChecks = async (
  deps: RevocationDeps,
  { signal }: Pick<JobContext, 'signal'>,
): Promise<void> => {
  for (const { orderKey, sha256 } of await readFilesAwaitingCrls(deps.db)) {
    signal.throwIfAborted();
    await retryFile(deps, orderKey, sha256).catch((error: unknown) =>
      deps.log.error(
        { err: error, orderKey, sha256 },
        'could not check a signed document for revocations again',
      ),
    );
  }
};
