import { Ajv2020 } from 'ajv/dist/2020.js';
import { z } from 'zod';

const text = z.string().min(1);
const count = z.int().min(0);

const batchSchema = z.strictObject({
  type: z.literal('consolidate.batch_committed'),
  id: text,
  runId: text,
  batch: count,
  table: text,
  source: text,
  at: z.string(),
  documents: count,
  rows: count,
  duplicates: count,
  conflicts: count,
  bytesIn: count,
  bytesOut: count,
  snapshotId: z.string().nullable(),
  quarantine: z.strictObject({
    documents: count,
    reasons: z.record(z.string(), count),
    snapshotId: z.string().nullable(),
  }),
});

/** Body of the Kafka feedback message sent for each committed batch. */
export type BatchBody = z.output<typeof batchSchema>;

const rolledBackSchema = z.strictObject({
  type: z.literal('consolidate.rolled_back'),
  id: text,
  runId: text,
  table: text,
  status: z.literal('rolled_back'),
  batches: z.array(text),
  rows: count,
});

/**
 * Body of the feedback message for a rolled-back run. Consumers that acted on its batches must undo those
 * actions.
 */
export type RolledBackBody = z.output<typeof rolledBackSchema>;

const nonEmpty = { type: 'string', minLength: 1 };

/** Builds the JSON Schema of a changed-record message, given the schema of the record. */
const changeSchema = (record: object): object => ({
  $schema: 'https://json-schema.org/draft/2020-12/schema',
  type: 'object',
  additionalProperties: false,
  required: ['type', 'id', 'runId', 'domain', 'table', 'key', 'record'],
  properties: {
    type: { const: 'consolidate.domain_changed' },
    id: nonEmpty,
    runId: nonEmpty,
    domain: nonEmpty,
    table: nonEmpty,
    key: { type: 'string' },
    record,
  },
});

type DomainSchema = { readonly name: string; readonly schema: object | undefined };

/** Validates a message body against a named schema. Returns the error text, or undefined if it is valid. */
export type CheckBody = (schema: string, body: unknown) => string | undefined;

/**
 * Compiles the message schemas. A SQL model's changed records are validated against its
 * `<domain>.schema.json`, if it has one.
 * @throws Error if a schema is invalid
 */
export const feedbackChecks = (domains: readonly DomainSchema[] = []): CheckBody => {
  // User schemas may contain keywords and formats that Ajv does not know, so strict mode is off.
  const ajv = new Ajv2020({ allErrors: true, strict: false, validateFormats: false });
  const compiled = new Map(
    Object.entries({ batch: batchSchema, rolled_back: rolledBackSchema }).map(([name, schema]) => [
      name,
      ajv.compile(z.toJSONSchema(schema)),
    ]),
  );
  for (const { name, schema } of domains) {
    compiled.set(`domain:${name}`, ajv.compile(changeSchema(schema ?? { type: 'object' })));
  }
  const anyChange = ajv.compile(changeSchema({ type: 'object' }));
  return (name, body) => {
    const check = compiled.get(name) ?? (name.startsWith('domain:') ? anyChange : undefined);
    if (!check) return `schema ${name} not found`;
    return check(body) ? undefined : ajv.errorsText(check.errors, { dataVar: 'message' });
  };
};
