import { z } from 'zod';
import {
  amountSchema,
  centsOf,
  cnpjSchema,
  listPowerKeys,
  requireCompany,
  uploadBody,
  withUploads,
} from '../../mandates/mandates.ts';
import { callerKey } from '../../platform/http/auth.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { Problem } from '../../platform/http/problem.ts';
import { principalOf, type Routes } from '../../platform/http/routes.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { type ViolationDetail, violation } from '../../shared/wording/violations/violations.ts';
import type { PdfChecker } from '../../signed-pdf/signed-pdf.ts';
import { areaKey } from '../request/request.ts';
import { type AuthorityDeps, checkAuthority } from './authority.ts';
import { pdfCheckExample, pdfCheckSchema } from './check-schema.ts';
import type { AskedAct } from './readings.ts';
import { authoritySchema } from './schema.ts';
import { checkSignedUpload } from './uploads.ts';

const query = z.strictObject({
  company: cnpjSchema
    .optional()
    .describe('With `power` and `amount`: also check the authority to bind this CNPJ.'),
  power: areaKey.optional(),
  amount: amountSchema.optional(),
});

const responseSchema = pdfCheckSchema
  .extend(authoritySchema.partial().shape)
  .meta({ title: 'SignatureCheck', examples: [pdfCheckExample] });

const invalid = (pointer: string, detail: ViolationDetail): Problem =>
  new Problem('validation-failed', 'The query is not valid; see violations.', {
    violations: [{ pointer, ...detail }],
  });

const actOf = ({ company, power, amount }: z.output<typeof query>): AskedAct | undefined => {
  if (company && power && amount) return { company, power, amountCents: centsOf(amount) };
  if (company || power || amount)
    throw invalid('', {
      code: 'required',
      message: 'expected company, power and amount together, or none of them',
    });
  return undefined;
};

/** HTTP route that verifies the signatures of an uploaded PDF that belongs to no order. */
export const signatureCheckRoutes =
  (deps: AuthorityDeps & { checkPdf: PdfChecker; clock: () => Date }): Routes =>
  (app) =>
    withUploads(app, (scope) =>
      scope.post(
        '/v1/signatures/check',
        operationsOf('mandates')(
          'mandates:read',
          {
            querystring: query,
            ...uploadBody,
            response: { 200: responseSchema },
            problems: ['not-found', 'too-much-work', 'unavailable'],
            operationId: 'checkSignatures',
            summary: 'Check who signed a PDF, and whether they could bind a company',
            description:
              'Rely on the document only if `status` is `valid` and `authority` is `sufficient`. The file is not stored. At most 20 MB.',
          },
          { serialPerClient: true },
        ),
        async (request) => {
          const principal = principalOf(request);
          const act = actOf(request.query);
          if (act) requireCompany(principal, act.company);
          if (act && !(await listPowerKeys(deps.db)).includes(act.power))
            throw invalid('/power', violation('unknown_value', { found: act.power }));
          const { bytes, sha256 } = checkSignedUpload('file', request.body);
          const [now, caller] = [deps.clock(), callerKey(principal)];
          const check = await deps.checkPdf(bytes, { caller });
          await recordAudit(deps.db, {
            at: now,
            by: principal.subject,
            action: 'mandate.signatures',
            resource: act?.company ?? 'file',
            requestId: request.id,
            detail: { sha256 },
          });
          if (!act) return check;
          const question = {
            ...act,
            signers: check.signatures,
            file: check,
            receivedAt: now,
            client: caller,
          };
          return { ...check, ...(await checkAuthority(deps, question)) };
        },
      ),
    );
