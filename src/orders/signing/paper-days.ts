import type { Principal } from '../../platform/http/auth.ts';
import { requireSecondPerson } from '../../platform/http/same-person.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { type CodedViolation, violation } from '../../shared/wording/violations/violations.ts';
import type { SigningRow } from '../lifecycle/signing-state.ts';
import type { Actor } from '../model.ts';
import { conflict } from '../problems.ts';
import { deleteOtherDays, type PaperSignature } from '../store/signatures.ts';
import { recordEvent } from '../store/timeline.ts';

// A signature on paper has a day but no hour, and that day may precede the order.

/** A day further back than this is taken for a mistyped year. */
const maxYears = 5;

/** Says what is wrong with the day of a signature on paper, if anything. */
export const problemOfDay = (day: string, now: Date): CodedViolation | undefined => {
  const today = dayInBrazil(now);
  const earliest = `${Number(today.slice(0, 4)) - maxYears}${today.slice(4)}`;
  return day >= earliest && day <= today ? undefined : violation('signing_day', { maxYears, found: day });
};

/**
 * Removes from a locked order the signatures on paper that are now reported with another day, and audits each as a
 * correction. The day of a digital signature comes from its file, and stays.
 * A signature for other parties stays too.
 * @returns the scans that the removed signatures cited, by CPF
 * @throws Problem `conflict` if there is one to correct and the order is signed
 */
export const dropMistypedDays = async (
  tx: Tx,
  order: SigningRow,
  reported: readonly PaperSignature[],
  by: Actor & { at: Date },
): Promise<Map<string, string>> => {
  if (reported.length === 0) return new Map();

  const rows = await deleteOtherDays(tx, order.orderKey, reported);
  if (rows[0] && order.state === 'signed')
    throw conflict(
      'signed',
      `The order is signed, and already has this signer's signature of ${rows[0].from}. Nothing was stored. If that day is wrong, place a new order and record the signatures there.`,
    );

  const event = { type: 'signature_corrected', action: 'order.signature_correct' };
  for (const { from, to, person } of rows)
    await recordEvent(tx, order, { ...event, ...by, person, detail: { from, to } });

  return new Map(rows.flatMap(({ document, paper }) => (paper ? [[document, paper]] : [])));
};

/**
 * Keeps whoever recorded a signature on paper from reviewing the order while that signature is unconfirmed.
 * @throws Problem `second-person-required`
 */
export const requireOtherThanRecorder = async (
  db: Db,
  reviewer: Principal,
  orderKey: string,
): Promise<void> => {
  const { rows } = await db.query<{ recorder: string }>(
    `SELECT DISTINCT informada_por AS recorder FROM assinaturas
     WHERE envelope_id = $1 AND informada_por IS NOT NULL AND motivo_recusa = 'unconfirmed'`,
    [orderKey],
  );
  for (const { recorder } of rows)
    await requireSecondPerson(
      db,
      reviewer,
      recorder,
      'Whoever recorded a signature on paper, or sent its file, cannot confirm it.',
    );
};
