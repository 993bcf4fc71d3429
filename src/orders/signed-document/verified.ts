import type { Db } from '../../platform/postgres/pool.ts';
import type { CheckedSignature } from '../../signed-pdf/contract.ts';
import type { OrderView } from '../view/view.ts';
import { periodOf } from './signed-document.ts';
import { belongsToOrder, recordedTimeOf, reportableOf } from './standings.ts';
import { readVerdicts } from './store.ts';

/** A signature that Lastro verified in the file `sha256`. `document` and `signedAt` identify it in the order. */
export type VerifiedSignature = {
  document: string;
  signedAt: string;
  sha256: string;
  check: CheckedSignature;
};

/**
 * Lists the signatures that are valid or accepted in the order's signed contracts, oldest file first. A reported
 * signature that merely cites one of those files is not among them.
 */
export const readVerifiedSignatures = async (db: Db, order: OrderView): Promise<VerifiedSignature[]> => {
  const period = periodOf(order);
  const contracts = (await readVerdicts(db, order.orderKey)).filter(belongsToOrder);

  return contracts.flatMap((verdict) =>
    reportableOf(verdict, period).map((check) => ({
      document: check.cpf as string,
      signedAt: recordedTimeOf(check, verdict.receivedAt, period),
      sha256: verdict.sha256,
      check,
    })),
  );
};
