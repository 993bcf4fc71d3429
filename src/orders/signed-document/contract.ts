import { putContent, readContent } from '../../mandates/mandates.ts';
import { Problem } from '../../platform/http/problem.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { compareText } from '../../signed-pdf/signed-pdf.ts';
import type { PdfVerdict } from '../authority/check-schema.ts';
import { checkPdfUpload } from '../authority/uploads.ts';
import { assertAwaiting, type SigningRow } from '../lifecycle/signing-state.ts';
import { conflict } from '../problems.ts';
import { insertPaper, listPapers, type OpenedOrder, type PaperDeps } from '../signing/papers.ts';
import { clockSkewMs } from '../signing/signatures.ts';
import { setContract } from '../store/orders.ts';
import { readSigning } from '../store/signing.ts';
import { recordEvent } from '../store/timeline.ts';
import type { OrderView } from '../view/view.ts';
import { isSound, showsTampering } from './standings.ts';
import { type ContractEvent, readContract, readVerdicts } from './store.ts';

/** Reads the file of an order's contract, if it was uploaded. */
export const readContractFile = async (
  { db, store }: PaperDeps,
  { orderKey, contract }: OrderView,
): Promise<Buffer | undefined> => {
  const file = (await listPapers(db, orderKey)).find(({ sha256 }) => sha256 === contract?.sha256);
  return file && readContent(store, file.sha256);
};

/** A file that has no more than this share of the contract's words is another document. */
const minShareKept = 0.5;

/**
 * For a signed file that is not the contract plus signatures, returns why it is refused. Returns undefined if it
 * may be the contract as a platform rewrote it, which a reviewer can accept.
 */
export const refusalOfRewrite = async (
  deps: PaperDeps,
  order: OrderView,
  { bytes, check, caller }: { bytes: Buffer; check: PdfVerdict; caller: string },
): Promise<string | undefined> => {
  const { signatures, reason } = check;
  const advice = "Have the order's own file signed.";
  const isIntact = signatures.some(isSound) && !signatures.some(showsTampering);
  if (!isIntact) return `${reason} ${advice}`;

  const contract = await readContractFile(deps, order);
  if (contract) {
    const kept = (await compareText(contract, bytes, caller))?.kept ?? 1;
    return kept > minShareKept ? undefined : advice;
  }

  const hasPlatformSeal = signatures.some(({ holder }) => holder !== 'person');
  return hasPlatformSeal
    ? undefined
    : `${advice} If the signing tool rewrote that file, upload the unsigned contract to the order and send this one again: a reviewer can then compare them.`;
};

/**
 * Throws if signing has begun, since a contract attached afterwards could be chosen to match the signatures.
 */
const assertUnsigned = async (tx: Tx, order: SigningRow): Promise<void> => {
  if (order.isDecided) assertAwaiting(order);
  if (order.hasSignatures || (await readVerdicts(tx, order.orderKey)).length > 0)
    throw conflict(
      'signing_started',
      'The order has signatures, so its contract can no longer be named. A person must confirm each signed document.',
    );
};

/**
 * Whether a signature predates the upload that set the order's contract. If so, the contract may have been
 * chosen to match it.
 */
export const predatesNaming = ({ signatures }: PdfVerdict, timeline: readonly ContractEvent[]): boolean => {
  const naming = timeline.find(({ type, detail }) => type === 'contract_attached' && detail.named === true);
  if (!naming) return false;
  const since = Date.parse(naming.at) - clockSkewMs;
  return signatures.some(
    ({ cpf, signedAt, claimedAt }) =>
      cpf !== null && (signedAt === null || Date.parse(claimedAt ?? signedAt) < since),
  );
};

/**
 * Stores the file of an order's contract. If the order has no contract yet, this file becomes its contract
 * permanently. Idempotent.
 * @throws Problem `validation-failed`; `conflict` if the order names another file, or signing has begun
 */
export const attachContract = async (
  deps: PaperDeps,
  { orderKey, author, requestId }: OpenedOrder,
  name: string,
  body: unknown,
): Promise<void> => {
  const { bytes, ...file } = checkPdfUpload(name, body);
  const { sha256, size } = file;
  await putContent(deps, sha256, bytes);
  await transaction(deps.db, async (tx) => {
    const order = await readSigning(tx, orderKey, { lock: true });
    if (!order) throw new Problem('not-found', `No such order: ${orderKey}.`);
    const named = await readContract(tx, orderKey);
    if (named !== undefined && named.sha256 !== sha256)
      throw conflict(
        'other_contract',
        `The order's contract has the SHA-256 ${named.sha256}, and this file ${sha256}. For another contract, create another order.`,
      );
    if (named !== undefined && named.length !== size)
      throw conflict(
        'other_contract',
        `The order gives its contract ${named.length} bytes, but the file with that SHA-256 has ${size}, so no signed copy can match. Create the order again with that length.`,
      );
    if (named === undefined) {
      await assertUnsigned(tx, order);
      await setContract(tx, orderKey, { sha256, length: size });
    }
    const at = deps.clock();
    const isNew = await insertPaper(tx, orderKey, { ...file, isScan: false, author, at });
    const event = {
      type: 'contract_attached',
      action: 'order.contract',
      at,
      detail: { sha256, named: named === undefined },
    };
    if (isNew || named === undefined) await recordEvent(tx, order, { ...event, author, requestId });
  });
};
