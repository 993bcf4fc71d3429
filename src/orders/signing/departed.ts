import type { Pool } from 'pg';
import { isRevoked, readPowersAsKnown } from '../../mandates/mandates.ts';
import { isFromStoredPowersSql } from '../view/cited-mandates.ts';

const partiesSql = `
  SELECT t.documento AS company, e.poder AS power, json_object_agg(q.pessoa_id, q.documento) AS documents
  FROM envelopes e JOIN partes t USING (envelope_id) JOIN participantes q USING (envelope_id, parte)
  WHERE e.envelope_id = $1 AND q.pessoa_id = ANY ($2) AND t.veredito <> 'quorum' AND EXISTS (
    SELECT FROM evidencias p WHERE p.envelope_id = $1 AND split_part(p.consulta, ' ', 1) = t.documento
      AND ${isFromStoredPowersSql})
  GROUP BY t.parte, t.documento, e.poder`;

/**
 * Filters out people whom a stored mandate has revoked or removed since the order was refused. A refused
 * order is never decided again, so its own participant list can be stale.
 */
export const withoutDeparted = async (
  db: Pool,
  { orderKey, people, at }: { orderKey: string; people: readonly string[]; at: Date },
): Promise<string[]> => {
  const { rows } = await db.query<{ company: string; power: string; documents: Record<string, string> }>(
    partiesSql,
    [orderKey, people],
  );
  const departed = new Set<string>();
  for (const { company, power, documents } of rows) {
    const { representatives = [], groups = [] } =
      (await readPowersAsKnown(db, { company, power, at }))?.powers ?? {};
    for (const [id, person] of Object.entries(documents)) {
      const listed = representatives.find(({ document }) => document === person);
      if (!listed || isRevoked({ person, revokedAt: listed.revokedAt }, groups, at.getTime()))
        departed.add(id);
    }
  }
  return people.filter((id) => !departed.has(id));
};
