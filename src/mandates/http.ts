import type { Pool } from 'pg';
import { z } from 'zod';
import type { Config } from '../platform/config.ts';
import type { App } from '../platform/http/app.ts';
import { callerKey, hasScope, type Principal, visibleAreas } from '../platform/http/auth.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { Problem } from '../platform/http/problem.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import { storableText } from '../platform/http/text-schema.ts';
import { knownPersonIdKeys } from '../platform/security/installation-secrets.ts';
import type { Store } from '../platform/store/store.ts';
import { isStaff, noCompany, requireCompany, requireStaff } from './access.ts';
import { endAnalyses } from './analysis/analyse.ts';
import { audit } from './audit.ts';
import type { ChangeDeps } from './changes/changes.ts';
import { companyViewExample, documentExample, searchExample } from './changes/examples.ts';
import type { InForceDeps } from './changes/in-force.ts';
import { addChangeRoutes } from './changes/routes.ts';
import { addConversionRoute } from './conversion/routes.ts';
import { cnpj, day } from './model/fields.ts';
import { sections } from './model/schema.ts';
import { addCompanyListRoute } from './records/company-list.ts';
import { addPersonPowerRoutes } from './records/person-powers.ts';
import { addPersonRoutes } from './records/person-routes.ts';
import { addReferenceRoutes } from './records/reference-routes.ts';
import { addVersionRoute } from './records/version-routes.ts';
import { addSheetRoute } from './sheet/routes.ts';
import { ownsReferenceData, usesStoredRecords } from './source/sources.ts';
import { addStatementRoute } from './statement/routes.ts';
import type { StatementDeps } from './statement/statement.ts';
import { revokeAnswer } from './store/answers.ts';
import { listDocuments } from './store/documents.ts';
import { readRecord } from './store/records.ts';
import {
  acceptDocument,
  documentResponse,
  fileName,
  sendDocument,
  sha256Parameter,
  uploadBody,
  withUploads,
} from './uploads.ts';
import { clientDocuments, readCompanyView, type Viewer } from './view/company.ts';
import {
  companyViewSchema,
  documentSchema,
  readingSchema,
  searchSchema,
  versionQuery,
} from './view/schema.ts';
import { searchMandates, searchPending } from './view/search.ts';
import { readSigners, signersExample, signersQuery, signersSchema } from './view/signers.ts';
import { withStandings } from './view/standing.ts';
import { addWorkListRoutes } from './worklist/routes.ts';

export type MandateRoutesDeps = Pick<StatementDeps, 'keys' | 'documentSigner'> & {
  db: Pool;
  store: Store;
  clock: () => Date;
  config: Config;
  idOf: (cpf: string) => string;
  partners: InForceDeps['partners'];
  openOrders: ChangeDeps['openOrders'];
  inviteAgain: ChangeDeps['inviteAgain'];
  findAffectedOrders: ChangeDeps['findAffectedOrders'];
};

const operation = operationsOf('mandates');
const companyParams = z.object({ cnpj });

/**
 * Maximum number of documents that a client may upload for a company, since these uploads are unsolicited.
 */
const maxClientDocuments = 100;

/** How long the analysis of a large company may continue once the server is closing. */
const shutdownGraceMs = 5_000;

const viewerOf = (principal: Principal): Viewer => {
  if (!isStaff(principal))
    return { isClient: true, areas: principal.areas.size > 0 ? visibleAreas(principal) : null };
  return { isClient: false, areas: hasScope(principal, 'orders:read') ? visibleAreas(principal) : [] };
};

/** The routes under `/v1/mandates`. */
export const mandateRoutes =
  (deps: MandateRoutesDeps): Routes =>
  (app) => {
    let resumeAnalyses: (() => void) | undefined;
    app.addHook('preClose', async () => {
      resumeAnalyses = endAnalyses(shutdownGraceMs);
    });
    app.addHook('onClose', async () => resumeAnalyses?.());

    addReading(app, deps);
    addSigners(app, deps);
    addVersionRoute(app, deps);
    addDocuments(app, deps);
    addCompanyListRoute(app, deps);
    addConversionRoute(app, deps);
    addPersonRoutes(app, deps);
    addPersonPowerRoutes(app, deps);
    addReferenceRoutes(app, deps);
    addStatementRoute(app, { ...deps, bank: deps.config.BANK_NAME, logo: deps.config.BANK_LOGO });
    addWorkListRoutes(app, { ...deps, sendsMail: deps.config.SMTP_URL !== undefined });
    addChangeRoutes(app, {
      ...deps,
      personIdKeys: () => knownPersonIdKeys(deps.config),
      checksKeys: ownsReferenceData(deps.config),
      usesStored: (partner) => usesStoredRecords(deps.config, partner),
    });
    addSheetRoute(app, deps);
    app.post(
      '/v1/mandates/approvals/:approvalId/revoke',
      operation('orders:review', {
        params: z.object({ approvalId: storableText(64) }),
        response: {
          200: z.object({ id: z.string() }).meta({ examples: [{ id: 'apr_01KAPZ3V9W7H2M5T8QXR4C6DNE' }] }),
        },
        operationId: 'revokeKeptAnswer',
        summary: 'Revoke an approval stored from a review',
        description: 'Later orders go to review again. Open orders that used it are decided again.',
      }),
      async (request) => {
        const principal = principalOf(request);
        const id = request.params.approvalId;
        const revocation = {
          id,
          areas: visibleAreas(principal),
          by: principal.subject,
          at: deps.clock(),
          requestId: request.id,
        };
        if (!(await revokeAnswer(deps.db, revocation))) throw new Problem('not-found', 'No such approval.');
        return { id };
      },
    );
  };

const addSigners = (app: App, deps: MandateRoutesDeps): void => {
  app.get(
    '/v1/mandates/companies/:cnpj/signers',
    operation(
      'mandates:read',
      {
        params: companyParams,
        querystring: signersQuery,
        response: { 200: signersSchema.meta({ title: 'CompanySigners', examples: [signersExample] }) },
        operationId: 'getCompanySigners',
        summary: 'Get who may sign one act for a company',
        description:
          'It reads only the record, without the rules for some channels or products and what was used of a limit per period. Simulate an order to include those.',
      },
      { serialPerClient: true },
    ),
    async (request) => {
      const principal = principalOf(request);
      const company = request.params.cnpj;
      requireCompany(principal, company);

      const signers = await readSigners({ ...deps, caller: callerKey(principal) }, company, request.query);
      if (!signers) throw noCompany();

      await audit(deps, request, 'mandate.read', company);
      return signers;
    },
  );
};

const addReading = (app: App, deps: MandateRoutesDeps): void => {
  app.post(
    '/v1/mandates/search',
    operation('mandates:read', {
      body: z.strictObject({ q: storableText(200).default('') }).meta({ examples: [{ q: 'aurora' }] }),
      response: { 200: searchSchema.meta({ examples: [searchExample] }) },
      operationId: 'searchMandates',
      summary: 'Find companies and people by name, CNPJ or CPF',
      description:
        "Returns at most 20 of each. It is a POST to keep CPFs out of access logs. A client's token gets its own companies.",
    }),
    async (request) => {
      const principal = principalOf(request);
      const found = await searchMandates(
        deps.db,
        request.body.q,
        isStaff(principal) ? null : [...principal.clients],
      );
      if (found.people.length > 0)
        await audit(deps, request, 'mandate.search', 'people', { found: found.people.length });
      const pending = isStaff(principal) ? await searchPending(deps.db, request.body.q) : [];
      return { ...(await withStandings(deps.db, found, deps.clock())), pending };
    },
  );
  app.get(
    '/v1/mandates/companies/:cnpj',
    operation(
      'mandates:read',
      {
        params: companyParams,
        querystring: z.strictObject({
          day: day.optional().describe('Show the mandate as of the end of this day.'),
          reading: readingSchema.optional().describe(`${readingSchema.description} Default: \`stored\`.`),
          version: versionQuery,
        }),
        response: { 200: companyViewSchema.meta({ examples: [companyViewExample] }) },
        operationId: 'getCompanyMandate',
        summary: "Get a company's signing powers, documents, history and orders",
      },
      { serialPerClient: true },
    ),
    async (request) => {
      const principal = principalOf(request);
      const company = request.params.cnpj;
      requireCompany(principal, company);
      const view = await readCompanyView({ ...deps, caller: callerKey(principal) }, company, {
        ...request.query,
        viewer: viewerOf(principal),
      });
      if (!view) throw noCompany();
      await audit(deps, request, 'mandate.read', company);
      return view;
    },
  );
  const areas = z.object({ items: z.array(z.object({ version: z.int(), record: sections.areas })) });
  app.get(
    '/v1/mandates/areas',
    operation('mandates:read', {
      response: {
        200: areas.meta({
          examples: [{ items: [{ version: 1, record: { id: 'JUR01', name: 'Jurídico' } }] }],
        }),
      },
      operationId: 'listStoredAreas',
      summary: "List the caller's stored areas",
    }),
    async (request) => {
      requireStaff(principalOf(request));
      const { rows } = await deps.db.query<z.output<typeof areas>['items'][number]>(
        `SELECT versao AS version, conteudo::json AS record FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
         WHERE tipo = 'areas' AND ($1::text[] IS NULL OR chave = ANY ($1)) ORDER BY chave`,
        [visibleAreas(principalOf(request))],
      );
      return { items: rows };
    },
  );
};

const addDocuments = (app: App, deps: MandateRoutesDeps): void => {
  withUploads(app, (scope) =>
    scope.post(
      '/v1/mandates/companies/:cnpj/documents',
      operation('mandates:write', {
        params: companyParams,
        querystring: z.strictObject({ name: fileName }),
        ...uploadBody,
        response: { 201: documentSchema.meta({ examples: [documentExample] }) },
        problems: ['conflict'],
        operationId: 'uploadMandateDocument',
        summary: 'Upload a PDF or image for a company',
        description: 'A document grants nothing by itself: a change or a review must cite it. At most 20 MB.',
      }),
      async (request, reply) => {
        const principal = principalOf(request);
        const party = request.params.cnpj;
        requireCompany(principal, party);
        const byClient = !isStaff(principal);
        if (
          byClient &&
          (await listDocuments(deps.db, party)).filter((one) => one.byClient).length >= maxClientDocuments
        )
          throw new Problem(
            'conflict',
            `The company has already sent ${maxClientDocuments} documents. Contact the bank.`,
          );
        const upload = {
          party,
          by: principal.subject,
          byClient,
          at: deps.clock(),
          requestId: request.id,
          resource: party,
        };
        const stored = await acceptDocument(deps, upload, request.query.name, request.body);
        return reply.code(201).send(byClient && !stored.byClient ? { ...stored, uploadedBy: null } : stored);
      },
    ),
  );
  app.get(
    '/v1/mandates/companies/:cnpj/documents/:sha256',
    operation('mandates:read', {
      params: companyParams.extend({ sha256: sha256Parameter }),
      response: { 200: documentResponse },
      operationId: 'getMandateDocument',
      summary: "Download one of a company's documents",
    }),
    async (request, reply) => {
      const principal = principalOf(request);
      const { cnpj: company, sha256 } = request.params;
      requireCompany(principal, company);
      const stored = await listDocuments(deps.db, company, sha256);
      const [document] = isStaff(principal)
        ? stored
        : clientDocuments((await readRecord(deps.db, 'companies', company))?.content, stored);
      if (document) await audit(deps, request, 'mandate.download', company, { sha256 });
      return sendDocument(reply, deps.store, document);
    },
  );
};
