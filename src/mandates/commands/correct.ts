import { ExpectedError } from '../../platform/errors.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import {
  type CorrectedOrders,
  type FindAffectedOrders,
  makesSignatureCount,
  readCorrectedOrders,
} from '../changes/corrected-orders.ts';
import type { Proposed } from '../changes/preview.ts';
import { type CorrectedOrder, maxChangeRecords } from '../changes/schema.ts';

export type Correction = {
  findOrders: FindAffectedOrders;
  /** The operator has seen the orders in which an earlier signature starts to count. */
  acceptsOrders: boolean;
};

const effects: Record<CorrectedOrder['effect'], string> = {
  signature_counts: 'an earlier signature starts to count',
  completed: 'an earlier signature starts to count, and the order becomes signed',
  contradiction_lifted: 'its signatures become sufficient again',
  signature_lost: 'a signature stops counting',
  contradicted: 'it stays signed, and is flagged as contradicted',
};

export const correctedOrderText = ({ orderKey, contractId, effect }: CorrectedOrder): string =>
  `${orderKey}${contractId ? ` (${contractId})` : ''}: ${effects[effect]}`;

/**
 * Returns the orders that the staged records would affect as corrections.
 * @throws ExpectedError if a changed record is not a stored company, or a signature would start to count unseen
 */
export const reviewCorrection = async (
  staging: Db,
  { findOrders, acceptsOrders }: Correction,
  isDryRun: boolean,
): Promise<CorrectedOrders> => {
  const { rows } = await staging.query<Proposed & { line: number }>(
    `SELECT tipo AS kind, conteudo::json AS content, coalesce(m.versao, 0) AS "basedOn", true AS "isCorrection", linha AS line
     FROM staged s LEFT JOIN mandatos m USING (tipo, chave)
     WHERE m.hash_sha256 IS DISTINCT FROM s.hash_sha256 ORDER BY linha LIMIT ${maxChangeRecords + 1}`,
  );
  if (rows.length > maxChangeRecords)
    throw new ExpectedError(
      `nothing was stored: a correction changes at most ${maxChangeRecords} companies; split the file`,
    );
  const other = rows.find(({ kind, basedOn }) => kind !== 'companies' || basedOn === 0);
  if (other)
    throw new ExpectedError(
      `nothing was stored: the record at line ${other.line} is not a stored company; store it with \`lastro mandates apply\``,
    );

  const corrected = await readCorrectedOrders(findOrders, rows);
  const gaining = corrected.orders.filter(makesSignatureCount);
  if (gaining.length > 0 && !isDryRun && !acceptsOrders)
    throw new ExpectedError(
      `nothing was stored: check these orders, then repeat with --accept-orders\n${gaining.map(correctedOrderText).join('\n')}`,
      1,
    );
  return corrected;
};
