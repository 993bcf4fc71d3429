import { type LiveTopic, writtenSinceSql } from '../../platform/http/live.ts';
import { statusSql } from '../report.ts';

/**
 * Number of the caller's most recent reports that are watched for status changes. Nobody is waiting for older
 * ones.
 */
const newest = 50;

/** Live-update topic for status changes of the caller's own reports. */
export const liveReports: LiveTopic = {
  scope: 'reports:read',
  changes: async (db, { clientId, subject }, { snapshot }) => {
    const { rows } = await db.query<{ id: string; status: string }>(
      `SELECT id, status FROM (
         SELECT relatorio_id AS id, ${statusSql} AS status, xmin AS escrita FROM relatorios
         WHERE cliente_id = $1 AND solicitante = $2 ORDER BY relatorio_id DESC LIMIT ${newest}
       ) r WHERE ${writtenSinceSql('escrita', '$3')}`,
      [clientId, subject, snapshot],
    );
    return rows.map((data) => ({ event: 'report', data }));
  },
};
