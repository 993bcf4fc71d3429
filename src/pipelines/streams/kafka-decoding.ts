import { isUtf8 } from 'node:buffer';
import { AvroError, avroToJson } from '../../platform/avro/avro-json.ts';
import type { SchemaRegistry } from '../../platform/kafka/schema-registry.ts';
import type { KeyFormat } from '../../platform/settings/stream-settings.ts';
import type { StreamEvent } from './event-source.ts';

const maxDocumentLength = 16 * 1024 ** 2;

/** Schema Registry's wire format: a zero byte, the schema's id in four bytes, then the payload. */
const isFramed = (bytes: Buffer): boolean => bytes.length >= 5 && bytes[0] === 0;

const isJsonContainer = (bytes: Buffer): boolean => {
  if (!isUtf8(bytes) || !/^\s*[[{]/.test(bytes.toString('utf8', 0, 64))) return false;
  try {
    JSON.parse(bytes.toString());
    return true;
  } catch {
    return false;
  }
};

/**
 * Decodes bytes in Schema Registry's wire format to JSON text, or returns the reason why they cannot be
 * decoded.
 */
const unframe = async (
  bytes: Buffer,
  registry: SchemaRegistry | undefined,
): Promise<Buffer | { problem: string }> => {
  const [id, payload] = [bytes.readUInt32BE(1), bytes.subarray(5)];
  if (!registry)
    return isJsonContainer(payload)
      ? payload
      : {
          problem: `the value is in Schema Registry format (schema ${id}), but the connection has no schemaRegistry`,
        };
  const schema = await registry.schema(id);
  if ('problem' in schema) return schema;
  if (schema.type === 'JSON') return payload;
  try {
    return Buffer.from(avroToJson(schema.read, payload, maxDocumentLength));
  } catch (error) {
    if (error instanceof AvroError)
      return { problem: `the value is not valid Avro for schema ${id}: ${error.message}` };
    throw error;
  }
};

const hex = (key: Buffer): Buffer => Buffer.from(`0x${key.toString('hex')}`);

/**
 * Decodes a key to text. A key that does not fit its format becomes hexadecimal, so a key never causes
 * quarantine.
 */
const decodeKey = async (
  key: Buffer,
  format: KeyFormat,
  registry: SchemaRegistry | undefined,
): Promise<Buffer> => {
  if (format === 'long' && key.length === 8) return Buffer.from(String(key.readBigInt64BE()));
  if (format === 'int' && key.length === 4) return Buffer.from(String(key.readInt32BE()));
  if (isUtf8(key) && (format === 'text' || (format === 'auto' && !key.includes(0)))) return key;
  // A schema id of 0 means that the key is not in the Schema Registry format: ids start at 1, but a small
  // 64-bit integer also starts with five zero bytes.
  if (format !== 'auto' || !isFramed(key) || key.readUInt32BE(1) === 0) return hex(key);
  const json = await unframe(key, registry);
  if ('problem' in json || !isUtf8(json)) return hex(key);
  try {
    // A key that decodes to a JSON string loses its quotes; numbers and objects stay JSON text.
    return json[0] === 0x22 ? Buffer.from(JSON.parse(json.toString())) : json;
  } catch {
    return hex(key);
  }
};

/**
 * Turns a Kafka record's key into text and its value into JSON. A value that cannot be read keeps its bytes and gets a
 * `problem`, for the quarantine.
 * @throws Error if the registry is unavailable
 */
export const decodeRecord = async (
  { key, value }: { key: Buffer | null; value: Buffer | null },
  {
    keyFormat = 'auto',
    registry,
  }: { keyFormat?: KeyFormat | undefined; registry: SchemaRegistry | undefined },
): Promise<Pick<StreamEvent, 'key' | 'value' | 'problem'>> => {
  const json = value && isFramed(value) ? await unframe(value, registry) : value;
  if (json && 'problem' in json) return { key, value, problem: json.problem };
  return { key: key && (await decodeKey(key, keyFormat, registry)), value: json };
};
