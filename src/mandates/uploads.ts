import type { FastifyReply } from 'fastify';
import type { Pool } from 'pg';
import { z } from 'zod';
import type { App } from '../platform/http/app.ts';
import { Problem } from '../platform/http/problem.ts';
import { storableText } from '../platform/http/text-schema.ts';
import type { Store } from '../platform/store/store.ts';
import { codeOf } from '../shared/errors.ts';
import {
  type DocumentFacts,
  documentTypes,
  downloadName,
  inspectDocument,
  maxDocumentBytes,
  readContent,
  type StoredDocument,
  storeDocument,
  type Upload,
} from './store/documents.ts';

const binary = z.custom<Buffer>().meta({ type: 'string', format: 'binary' });
const contentOf = (types: readonly string[]) => ({
  content: Object.fromEntries(types.map((type) => [type, { schema: binary }])),
});

export const fileName = storableText(255).min(1).describe('The name of the file.');
export const sha256Parameter = z.string().regex(/^[0-9a-f]{64}$/, 'expected a SHA-256 in lower-case hex');

/** Route schema fragments for a request body that is one file, and for a response that is one document. */
export const uploadBody = { body: binary, consumes: ['application/octet-stream'] };
export const documentResponse = { description: 'The document.', ...contentOf(documentTypes) };

/** Registers routes whose body is a file of any type, of at most 20 MB. It arrives as a Buffer. */
export const withUploads = (app: App, register: (scope: App) => void): void =>
  void app.register(async (scope) => {
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser(
      '*',
      { parseAs: 'buffer', bodyLimit: maxDocumentBytes },
      async (_: unknown, body: Buffer) => body,
    );
    scope.setErrorHandler((error) => {
      throw codeOf(error) === 'FST_ERR_CTP_BODY_TOO_LARGE'
        ? new Problem('body-too-large', 'The file exceeds the limit of 20 MB.')
        : error;
    });
    register(scope as App);
  });

export const bytesOf = (body: unknown): Buffer => (Buffer.isBuffer(body) ? body : Buffer.alloc(0));

/**
 * Inspects an uploaded file. `mediaType` is for another type that the caller has detected.
 * @throws Problem `validation-failed` if it is neither a PDF nor an image
 */
export const checkDocument = (
  name: string,
  body: unknown,
  mediaType?: string,
): DocumentFacts & { bytes: Buffer } => {
  const facts = inspectDocument(bytesOf(body), name, mediaType);
  if ('problem' in facts)
    throw new Problem('validation-failed', 'The file is not a supported document.', {
      violations: [{ pointer: '', code: 'document_file', message: facts.problem }],
    });
  return { ...facts, bytes: bytesOf(body) };
};

/** Stores an uploaded document. @throws Problem `validation-failed` if it is neither a PDF nor an image */
export const acceptDocument = (
  deps: { db: Pool; store: Store },
  upload: Upload,
  name: string,
  body: unknown,
): Promise<StoredDocument> => {
  const { bytes, ...facts } = checkDocument(name, body);
  return storeDocument(deps, upload, facts, bytes);
};

/** Sends a document as a download, so that nothing in it runs on the portal's origin. */
export const sendDocument = async (
  reply: FastifyReply,
  store: Store,
  document: Pick<StoredDocument, 'sha256' | 'name' | 'mediaType'> | undefined,
): Promise<FastifyReply> => {
  if (!document) throw new Problem('not-found', 'No such document.');
  const bytes = await readContent(store, document.sha256);
  const name = encodeURIComponent(downloadName(document)).replace(
    /['()*]/g,
    (char) => `%${char.charCodeAt(0).toString(16)}`,
  );
  return reply
    .type(document.mediaType)
    .header('content-disposition', `attachment; filename*=UTF-8''${name}`)
    .header('content-security-policy', "sandbox; default-src 'none'")
    .send(bytes);
};
