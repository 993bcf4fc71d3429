import { z } from 'zod';
import { AvroError, type AvroReader, avroReader } from '../avro/avro-json.ts';
import type { HttpConnection } from '../connections/definition.ts';
import { openHttpClient } from '../connections/http-client.ts';

/**
 * A schema from the registry: the format and decoder of the Kafka messages that use it, or the reason why
 * they cannot be decoded.
 */
export type RegisteredSchema =
  | { readonly type: 'JSON' }
  | { readonly type: 'AVRO'; readonly read: AvroReader }
  | { readonly problem: string };

export type SchemaRegistry = {
  /**
   * Returns the schema with this id.
   * @throws Error if the registry is unavailable or rejects the request; the event may be valid, so it must
   * be retried
   */
  readonly schema: (id: number) => Promise<RegisteredSchema>;
  /** Checks that the registry is reachable. @throws Error with the cause */
  readonly probe: () => Promise<void>;
  readonly close: () => Promise<void>;
};

const schemaSchema = z.object({
  schema: z.string(),
  schemaType: z.string().default('AVRO'),
  references: z.array(z.object({ subject: z.string(), version: z.int() })).default([]),
});

/** Subject, version or schema not found. Any other 404 means a wrong URL. */
const notFound = z.object({ error_code: z.literal([40401, 40402, 40403]) });

const maxSchemas = 10_000;
const missingKeptMs = 60_000;

/** A client of Confluent Schema Registry's REST API. A schema never changes, so each is fetched once. */
export const openSchemaRegistry = (connection: HttpConnection): SchemaRegistry => {
  const http = openHttpClient(connection);
  const failure = (detail: string): Error => new Error(`Schema Registry at ${connection.url}: ${detail}`);
  const get = async (path: string): Promise<unknown> => {
    const { status, body } = await http
      .send({
        method: 'GET',
        url: `${connection.url.replace(/\/+$/, '')}${path}`,
        headers: { accept: 'application/vnd.schemaregistry.v1+json, application/json' },
        timeoutMs: 10_000,
        maxBytes: 8 * 1024 ** 2,
      })
      .catch((error: Error) => Promise.reject(failure(error.message)));
    const json: unknown = await new Response(body).json().catch(() => undefined);
    if (status === 200 && json !== undefined) return json;
    if (status === 404 && notFound.safeParse(json).success) return null;
    throw failure(`status ${status} for ${path}`);
  };
  /** Fetches the schemas that a schema references, in dependency order. */
  const referencesOf = async (
    { references }: z.output<typeof schemaSchema>,
    seen: Set<string>,
  ): Promise<string[]> => {
    const texts: string[] = [];
    for (const { subject, version } of references) {
      const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}`;
      const json = seen.has(path) ? null : await get(path);
      seen.add(path);
      if (json === null) continue;
      const found = schemaSchema.parse(json);
      texts.push(...(await referencesOf(found, seen)), found.schema);
    }
    return texts;
  };
  const load = async (id: number): Promise<RegisteredSchema> => {
    const json = await get(`/schemas/ids/${id}`);
    if (json === null) return { problem: `Schema Registry has no schema ${id}` };
    const found = schemaSchema.parse(json);
    if (found.schemaType === 'JSON') return { type: 'JSON' };
    if (found.schemaType !== 'AVRO')
      return { problem: `schema ${id} is ${found.schemaType}; only Avro and JSON Schema are supported` };
    try {
      return { type: 'AVRO', read: avroReader(found.schema, await referencesOf(found, new Set())) };
    } catch (error) {
      if (error instanceof AvroError) return { problem: `schema ${id}: ${error.message}` };
      throw error;
    }
  };
  const cache = new Map<number, { schema: RegisteredSchema; until: number }>();
  return {
    schema: async (id) => {
      const cached = cache.get(id);
      if (cached && cached.until > performance.now()) return cached.schema;
      const schema = await load(id);
      if (cache.size >= maxSchemas) cache.clear();
      cache.set(id, {
        schema,
        until: 'problem' in schema ? performance.now() + missingKeptMs : Number.POSITIVE_INFINITY,
      });
      return schema;
    },
    probe: async () => void (await get('/schemas/types')),
    close: http.close,
  };
};
