import type { z } from 'zod';
import { inBrasilia, sendConfirmation } from '../platform/http/confirmation-page.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { Problem } from '../platform/http/problem.ts';
import type { Routes } from '../platform/http/routes.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { DocumentNumber } from './contract.ts';
import { type Report, verificationPath } from './report.ts';
import { verificationSchema } from './view-schema.ts';

const operation = operationsOf('reports');

/** Returns the number, code and verification URL that are printed on a report. */
export const documentOf = (
  { publicUrl }: { publicUrl: string },
  { id, verificationCode: code }: Pick<Report, 'id' | 'verificationCode'>,
): DocumentNumber => ({ number: id, code, url: publicUrl + verificationPath(code) });

type Verification = z.output<typeof verificationSchema>;

/**
 * Looks up a report by its verification code.
 * @throws Problem `not-found`
 */
const verify = async (db: Db, code: string): Promise<Verification> => {
  const { rows } = await db.query<Omit<Verification, 'issuedAt'> & { issuedAt: Date }>(
    `SELECT relatorio_id AS number, terminado_em AS "issuedAt", pedido->>'format' AS format, hash_sha256 AS sha256,
       cobertura->>'until' AS "coveredUntil" FROM relatorios
     WHERE codigo_verificacao = $1 AND aproveitado_de IS NULL AND status_relatorio IN ('concluido', 'expirado')`,
    [code.toUpperCase()],
  );
  const [found] = rows;
  if (!found) throw new Problem('not-found', 'No document matches this code. Codes are valid for one year.');
  return { ...found, issuedAt: found.issuedAt.toISOString() };
};

const factsOf = ({ number, issuedAt, sha256, coveredUntil }: Verification) =>
  [
    ['Número', number],
    ['Emitido em', inBrasilia(issuedAt)],
    ['Abrange ordens criadas até', inBrasilia(coveredUntil)],
    ['SHA-256 do arquivo', sha256],
  ] as const;

/** Public route that verifies a report by its code. Browsers get an HTML page. */
export const verificationRoutes =
  ({ db }: { db: Db }): Routes =>
  (app) => {
    app.get<{ Params: { code: string } }>(
      verificationPath(':code'),
      operation('public', {
        security: [],
        operationId: 'verifyReport',
        problems: ['not-found'],
        summary: 'Verify a report by the code printed on it',
        description:
          'Returns the number, date and hash of the file, never its data. A browser gets an HTML page.',
        response: { 200: verificationSchema },
      }),
      async (request, reply) => {
        const found = await verify(db, request.params.code);
        if (!request.headers.accept?.includes('text/html')) return found;
        return sendConfirmation(reply, factsOf(found)) as never;
      },
    );
  };
