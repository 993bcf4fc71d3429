import { type CorrectedOrder, type FindCorrectedOrders, withRepresented } from '../../mandates/mandates.ts';
import { type Rehearsal, type RehearsalDeps, rehearseRecheck } from '../recheck/rehearsal.ts';
import { involvesSql, previewedOrderSql } from '../store/affected-orders.ts';

/** Bounds a preview's work. Orders in which a signature can start to count are examined beyond it. */
const maxSigned = 200;

const candidatesSql = `
  SELECT json_build_object(${previewedOrderSql}) AS "order", is_sound AS "isSound" FROM (
    SELECT *, row_number() OVER (PARTITION BY is_sound ORDER BY envelope_id DESC) AS position FROM (
      SELECT envelope_id, area_id, contrato_id, poder, valor_centavos, is_signed AND contradicted_at IS NULL AS is_sound
      FROM order_states o WHERE ${involvesSql} AND (is_open OR is_signed)
        AND EXISTS (SELECT FROM assinaturas a WHERE a.envelope_id = o.envelope_id)) signed) e
  WHERE NOT is_sound OR position <= ${maxSigned + 1} ORDER BY is_sound, envelope_id DESC`;

const effectOf = ({ signing, signatures, check }: Rehearsal): CorrectedOrder['effect'] | null => {
  const isComplete = check.completedAt !== null;
  if (signing.state === 'signed') {
    if (isComplete === (signing.contradictedAt === null)) return null;
    return isComplete ? 'contradiction_lifted' : 'contradicted';
  }
  if (isComplete) return 'completed';

  const changed = signatures.filter(
    ({ rejection }, index) => (rejection === null) !== (check.rejections[index] === null),
  );
  if (changed.length === 0) return null;
  return changed.some(({ rejection }) => rejection !== null) ? 'signature_counts' : 'signature_lost';
};

/** Returns a function that finds the orders whose signatures these corrections would judge differently. */
export const correctedOrdersFinder =
  (deps: RehearsalDeps): FindCorrectedOrders =>
  async (companies) => {
    const proposed = new Map(companies.map((company) => [company.cnpj, company]));
    const { rows } = await deps.db.query<{ order: Omit<CorrectedOrder, 'effect'>; isSound: boolean }>(
      candidatesSql,
      [await withRepresented(deps.db, [...proposed.keys()])],
    );

    const orders: CorrectedOrder[] = [];
    let isWhole = rows.filter(({ isSound }) => isSound).length <= maxSigned;
    for (const { order } of rows) {
      const rehearsal = await rehearseRecheck(deps, order.orderKey, proposed);
      const effect = rehearsal && effectOf(rehearsal);
      if (effect) orders.push({ ...order, effect });
      if (!rehearsal) isWhole = false;
    }
    return { orders, isWhole };
  };
