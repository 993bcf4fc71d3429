import { visibleAreas } from '../../platform/http/auth.ts';
import { type LiveTopic, writtenSinceSql } from '../../platform/http/live.ts';
import { isStaff, mayApproveFromOutside } from '../access.ts';
import { visibleChangeSql } from './list-changes.ts';

/** How many of the latest changes are watched. */
const newest = 200;

/** Live events for the changes that are proposed, handed over or decided, with the companies that each concerns. */
export const liveChanges: LiveTopic = {
  scope: 'mandates:read',
  changes: async (db, principal, { snapshot }) => {
    if (!isStaff(principal)) return [];

    const { rows } = await db.query<{
      id: string;
      status: string;
      resubmits: string | null;
      companies: string[];
    }>(
      `SELECT alteracao_id AS id, situacao AS status, resubmits,
         ARRAY(SELECT split_part(c, ' ', 2) FROM unnest(chaves) c WHERE c LIKE 'companies %') AS companies
       FROM (
         SELECT alteracao_id, situacao, resubmits, chaves, afrouxa_area, xmin AS written FROM alteracoes_mandato
         ORDER BY alteracao_id DESC LIMIT ${newest}
       ) a
       WHERE ${writtenSinceSql('written', '$1')} AND ${visibleChangeSql('$2', '$3')}`,
      [
        snapshot,
        visibleAreas(principal)?.map((area) => `areas ${area}`) ?? null,
        mayApproveFromOutside(principal),
      ],
    );
    return rows.map((data) => ({ event: 'change', data }));
  },
};
