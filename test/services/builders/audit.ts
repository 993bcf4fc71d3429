import type { Db } from '../../../src/platform/postgres/pool.ts';
import { auditTextSql, joinDetail } from '../../../src/platform/security/audit-texts.ts';

type Row = { acao: string; quem: string; recurso: string; detalhe: string };

/** The rows of the audit trail that match a SQL condition, oldest first, with their free text back in `detalhe`. */
export const auditRows = async (db: Db, where: string, values: unknown[] = []): Promise<Row[]> => {
  const { rows } = await db.query<Row & { texto: string | null }>(
    `SELECT acao, quem, recurso, detalhe, ${auditTextSql('t')} AS texto FROM trilha_auditoria t WHERE ${where} ORDER BY sequencia`,
    values,
  );
  return rows.map(({ texto, ...row }) => ({
    ...row,
    detalhe: JSON.stringify(joinDetail(row.detalhe, texto)),
  }));
};
