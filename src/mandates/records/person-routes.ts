import type { Pool } from 'pg';
import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { principalOf } from '../../platform/http/routes.ts';
import type { Store } from '../../platform/store/store.ts';
import { requireStaff } from '../access.ts';
import { audit } from '../audit.ts';
import { documentExample } from '../changes/examples.ts';
import { documentsUsed } from '../model/check.ts';
import { cpf } from '../model/fields.ts';
import { sections } from '../model/schema.ts';
import { readContacts } from '../source/people.ts';
import { listDocuments, type StoredDocument } from '../store/documents.ts';
import { readRecord } from '../store/records.ts';
import {
  acceptDocument,
  documentResponse,
  fileName,
  sendDocument,
  sha256Parameter,
  uploadBody,
  withUploads,
} from '../uploads.ts';
import { documentSchema } from '../view/schema.ts';

type Deps = { db: Pool; store: Store; clock: () => Date; idOf: (cpf: string) => string };

const operation = operationsOf('mandates');

const personSchema = z.object({
  version: z.int().describe('0: the person has no record.'),
  record: sections.people.nullable(),
  documents: z.array(documentSchema).describe('Those that the record cites.'),
});

/**
 * Finds a person's document that a record version or a pending change cites, or that the caller uploaded.
 * Their other documents were uploaded for an order's review, and belong to that order's bank department
 * (area).
 */
const findDocument = async (
  db: Pool,
  sha256: string,
  caller: string,
): Promise<StoredDocument | undefined> => {
  const { rows } = await db.query<{ parte: string }>(
    `SELECT parte FROM documentos_mandato d WHERE hash_sha256 = $1 AND length(parte) = 11 AND (enviado_por = $2
       OR EXISTS (SELECT FROM versoes_mandato WHERE tipo = 'people' AND chave = d.parte AND strpos(conteudo, $1) > 0)
       OR EXISTS (SELECT FROM alteracoes_mandato
                  WHERE situacao = 'pending' AND 'people ' || d.parte = ANY (chaves) AND strpos(registros, $1) > 0))
     LIMIT 1`,
    [sha256, caller],
  );
  return rows[0] && (await listDocuments(db, rows[0].parte, sha256))[0];
};

/**
 * Registers the routes for an individual's record and documents. CPFs are kept out of URLs, and therefore out
 * of access logs.
 */
export const addPersonRoutes = (app: App, deps: Deps): void => {
  app.post(
    '/v1/mandates/people/lookup',
    operation('mandates:read', {
      body: z.strictObject({ cpf }).meta({ examples: [{ cpf: '52998224725' }] }),
      response: { 200: personSchema.meta({ examples: [{ version: 0, record: null, documents: [] }] }) },
      operationId: 'getStoredPerson',
      summary: "Get an individual's record",
      description: 'It is a POST to keep CPFs out of access logs.',
    }),
    async (request) => {
      requireStaff(principalOf(request));
      const stored = await readRecord(deps.db, 'people', request.body.cpf);
      if (!stored) return { version: 0, record: null, documents: [] };
      await audit(deps, request, 'mandate.read', 'people', { subject: deps.idOf(request.body.cpf) });
      const documents = (await listDocuments(deps.db, request.body.cpf)).filter(({ sha256 }) =>
        documentsUsed(stored.content).some(({ text }) => text === `sha256:${sha256}`),
      );
      return { version: stored.version, record: stored.content, documents };
    },
  );
  addContact(app, deps);
  addDocuments(app, deps);
};

const addContact = (app: App, deps: Deps): void => {
  const contact = z.object({ name: z.string().nullable(), email: z.string().nullable() });
  app.post(
    '/v1/mandates/people/contact',
    operation('mandates:write', {
      body: z.strictObject({ cpf }).meta({ examples: [{ cpf: '52998224725' }] }),
      response: { 200: contact.meta({ examples: [{ name: 'Ana Prado', email: 'ana@example.com' }] }) },
      operationId: 'getStoredContact',
      summary: 'Get the name that is stored for a CPF, and the address that is used if an entry has none',
    }),
    async (request) => {
      requireStaff(principalOf(request));
      const [found] = await readContacts(deps.db, { documents: [request.body.cpf], companies: [] });
      if (found) await audit(deps, request, 'mandate.read', 'people');
      return { name: found?.name ?? null, email: found?.email ?? null };
    },
  );
};

const addDocuments = (app: App, deps: Deps): void => {
  withUploads(app, (scope) =>
    scope.post(
      '/v1/mandates/people/documents',
      operation('mandates:write', {
        headers: z.looseObject({ 'person-cpf': cpf.describe('Whose document it is.') }),
        querystring: z.strictObject({ name: fileName }),
        ...uploadBody,
        response: { 201: documentSchema.meta({ examples: [documentExample] }) },
        operationId: 'uploadPersonDocument',
        summary: 'Upload a PDF or image for an individual',
        description: "Cite it in the `documents` of the person's record. At most 20 MB.",
      }),
      async (request, reply) => {
        const principal = principalOf(request);
        requireStaff(principal);
        const upload = {
          party: cpf.parse(request.headers['person-cpf']),
          by: principal.subject,
          byClient: false,
          at: deps.clock(),
          requestId: request.id,
          resource: 'people',
        };
        return reply.code(201).send(await acceptDocument(deps, upload, request.query.name, request.body));
      },
    ),
  );
  app.get(
    '/v1/mandates/people/documents/:sha256',
    operation('mandates:read', {
      params: z.object({ sha256: sha256Parameter }),
      response: { 200: documentResponse },
      operationId: 'getPersonDocument',
      summary: "Download a document that an individual's record or a pending change cites",
    }),
    async (request, reply) => {
      const principal = principalOf(request);
      requireStaff(principal);
      const { sha256 } = request.params;
      const document = await findDocument(deps.db, sha256, principal.subject);
      if (document) await audit(deps, request, 'mandate.download', 'people', { sha256 });
      return sendDocument(reply, deps.store, document);
    },
  );
};
