/** Validates documents against the JSON Schemas of `--schema`, so that invalid events go to the quarantine. */
import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { AnySchemaObject, ErrorObject, ValidateFunction } from 'ajv';
import { ExpectedError } from '../../platform/errors.ts';
import { readTextFile } from '../../platform/io/text-file.ts';
import { messageOf } from '../../shared/errors.ts';
import { compileSchema, missingReference, type SchemaWithReferences } from './compile-schema.ts';
import type { ParseFailure, PieceWithBytes } from './documents.ts';

/** Plain JSON, because it is sent to threads and to other workers. A schema without a topic applies to every document. */
export type EventSchemas = readonly (SchemaWithReferences & { readonly topic?: string })[];

/**
 * Returns the first rule of its topic's schema that a well-formed document breaks. Calls `onWrapped` if the schema
 * accepts the events inside the document, and not the document itself.
 */
export type CheckEvent = (
  topic: string | null | undefined,
  piece: PieceWithBytes,
  onWrapped?: () => void,
) => ParseFailure | undefined;

export const schemaSuffix = '.schema.json';

/** Confluent's registry names the schema of a topic's values `TOPIC-value`. */
export const subjectSuffix = '-value';

export const isSchemaReason = (reason: string): boolean => reason.startsWith('schema: ');

/** Whether this is a response of Confluent's registry, which has the schema as text. */
const isRegistryResponse = ({ schemaType, schema }: AnySchemaObject): boolean =>
  schemaType === 'JSON' && typeof schema === 'string';

/** Whether this is the registry's response for an Avro or Protobuf schema. */
const isOtherFormat = ({ schemaType, schema, type, properties }: AnySchemaObject): boolean =>
  schemaType !== 'JSON' && typeof schema === 'string' && type === undefined && properties === undefined;

const parseObject = (text: string): AnySchemaObject => {
  const schema: AnySchemaObject | null = JSON.parse(text);
  if (typeof schema !== 'object' || schema === null || Array.isArray(schema)) {
    throw new Error('it is not an object');
  }
  return schema;
};

const parseSchema = (text: string): AnySchemaObject => {
  const schema = parseObject(text);

  // A response of the registry is itself a valid JSON Schema, which would accept every event.
  if (isOtherFormat(schema)) {
    throw new Error(
      'it holds an Avro or Protobuf schema; to load its events unchecked, write {} in the file',
    );
  }
  return isRegistryResponse(schema) ? parseSchema(schema['schema']) : schema;
};

/** Adds the files of a schema's folder that its `$ref`s name. */
const withReferences = async (schema: AnySchemaObject, file: string): Promise<SchemaWithReferences> => {
  const references: Record<string, AnySchemaObject> = {};

  for (;;) {
    const missing = await missingReference({ schema, references });
    if (missing === undefined) {
      return { schema, ...(Object.keys(references).length > 0 && { references }) };
    }

    const neighbour = join(dirname(file), basename(missing));
    references[missing] = parseSchema(await readTextFile(neighbour));
  }
};

const readSchema = async (file: string): Promise<SchemaWithReferences> => {
  try {
    return await withReferences(parseSchema(await readTextFile(file)), file);
  } catch (error) {
    throw new ExpectedError(`${file}: expected a JSON Schema: ${messageOf(error)}`);
  }
};

/**
 * Loads one schema for all documents, or a folder with `TOPIC.schema.json` or `TOPIC-value.schema.json` for each Kafka
 * topic that has one.
 * @throws ExpectedError if there is no schema, or an invalid one
 */
export const loadEventSchemas = async (path: string): Promise<EventSchemas> => {
  const found = await stat(path).catch(() => undefined);
  if (!found) {
    throw new ExpectedError(`--schema: file or folder not found: ${path}`);
  }
  if (!found.isDirectory()) {
    return [await readSchema(path)];
  }

  const names = (await readdir(path)).filter((name) => name.endsWith(schemaSuffix)).sort();
  if (names.length === 0) {
    throw new ExpectedError(`--schema: ${path} has no file named TOPIC${schemaSuffix}`);
  }

  return Promise.all(
    names.map(async (name) => ({
      topic: name.slice(0, -schemaSuffix.length),
      ...(await readSchema(join(path, name))),
    })),
  );
};

/** Returns the schema that applies to a topic's documents. One with the topic's own name comes first. */
export const schemaOfTopic = <Schema extends { readonly topic?: string | undefined }>(
  schemas: readonly Schema[],
  topic: string | null | undefined,
): Schema | undefined =>
  schemas.find((each) => each.topic === undefined || each.topic === topic) ??
  schemas.find((each) => topic != null && each.topic === topic + subjectSuffix);

/** Uses only the schema's own words, so that a reason has no personal data and the reasons stay few. */
const describe = (schemaText: string, { instancePath, message }: ErrorObject): string => {
  const isInSchema = (name: string): boolean => schemaText.includes(`"${name}":`);
  const [, ...names] = instancePath.split('/');
  const field = names.map((name) => (isInSchema(name) ? name : '*')).join('.');

  return `${field || 'the document'} ${message}`.replaceAll(/\p{Cc}/gu, ' ').slice(0, 150);
};

/** Confluent writes an optional field as `oneOf`, with null first. That branch's error is not the cause. */
const isNullBranch = ({ keyword, params, schemaPath }: ErrorObject): boolean =>
  keyword === 'type' && params['type'] === 'null' && /\/(oneOf|anyOf)\/\d+\/type$/.test(schemaPath);

const errorOf = (validate: ValidateFunction, value: unknown): ErrorObject | undefined => {
  if (validate(value)) {
    return undefined;
  }

  const errors = validate.errors ?? [];
  return errors.find((error) => !isNullBranch(error)) ?? errors[0];
};

/** The JSON in a string, if the value is such a string. */
const decoded = (value: unknown): unknown => {
  try {
    return typeof value === 'string' ? JSON.parse(value) : value;
  } catch {
    return value;
  }
};

/**
 * Checks a document. If the schema expects another type, it checks the events inside, as domains then read them:
 * the JSON in a string, and each element of an array.
 */
const firstError = (
  validate: ValidateFunction,
  document: unknown,
  onWrapped?: () => void,
): ErrorObject | undefined => {
  const isOtherType = (error: ErrorObject | undefined): boolean =>
    error?.keyword === 'type' && error.instancePath === '';

  const outer = errorOf(validate, document);
  if (!isOtherType(outer)) {
    return outer;
  }

  const payload = decoded(document);
  const inner = payload === document ? outer : errorOf(validate, payload);
  const isBatch = isOtherType(inner) && Array.isArray(payload) && payload.length > 0;
  const error = isBatch
    ? payload
        .values()
        .map((element) => errorOf(validate, decoded(element)))
        .find(Boolean)
    : inner;
  if (!error) onWrapped?.();
  return error;
};

export const openEventCheck = async (schemas: EventSchemas): Promise<CheckEvent> => {
  const checks = await Promise.all(
    schemas.map(async ({ topic, ...schema }) => ({
      topic,
      validate: await compileSchema(schema),
      text: JSON.stringify([schema.schema, Object.values(schema.references ?? {})]),
    })),
  );

  return (topic, { bytes, from, to }, onWrapped) => {
    const check = schemaOfTopic(checks, topic);
    if (!check) return undefined;

    const document: unknown = JSON.parse(bytes.toString('utf8', from, to));
    const isTombstone = document === null && topic != null;
    const error = isTombstone ? undefined : firstError(check.validate, document, onWrapped);
    return error && { reason: `schema: ${describe(check.text, error)}`, position: from };
  };
};
