import type { PartitionSpec } from '../metadata.ts';
import { resultType } from '../partitions/transforms.ts';
import { decimalOf, fieldsById, fixedOf, type Schema, type Type } from '../schema/schema.ts';
import type { AvroSchema } from './avro.ts';

/** The Avro type of a partition value. */
export const avroType = (type: Type, fieldId: number): AvroSchema => {
  const decimal = decimalOf(type);
  if (decimal) {
    return {
      type: 'fixed',
      name: `decimal_${fieldId}`,
      size: decimalBytes(decimal.precision),
      logicalType: 'decimal',
      precision: decimal.precision,
      scale: decimal.scale,
    };
  }
  const fixed = fixedOf(type);
  if (fixed !== null) return { type: 'fixed', name: `fixed_${fieldId}`, size: fixed };
  switch (type) {
    case 'date':
      return { type: 'int', logicalType: 'date' };
    case 'time':
      return { type: 'long', logicalType: 'time-micros' };
    case 'timestamp':
    case 'timestamptz':
      return { type: 'long', logicalType: 'timestamp-micros', 'adjust-to-utc': type === 'timestamptz' };
    case 'uuid':
      return { type: 'fixed', name: `uuid_${fieldId}`, size: 16, logicalType: 'uuid' };
    case 'binary':
      return 'bytes';
    default:
      return type as string;
  }
};

/** Returns the minimum number of bytes that can hold any decimal of this precision. */
export const decimalBytes = (precision: number): number => {
  let bytes = 1;
  while (10n ** BigInt(precision) > 1n << BigInt(bytes * 8 - 1)) bytes++;
  return bytes;
};

/** Avro names have letters, digits and `_` only; others become `_xHH`, as Java writes them. */
export const avroName = (name: string): string =>
  name
    .replaceAll(
      /[^A-Za-z0-9_]/gu,
      (character) => `_x${(character.codePointAt(0) ?? 0).toString(16).toUpperCase()}`,
    )
    .replace(/^(?=\d)/, '_');

export type PartitionColumn = {
  readonly fieldId: number;
  readonly name: string;
  readonly avroName: string;
  readonly transform: string;
  readonly sourceId: number;
  readonly sourceType: Type;
  readonly type: Type;
};

/**
 * The columns of a partition spec with their types. A source column that is dropped from the current schema is found in an older one.
 * @throws Error for a transform this code does not know
 */
export const partitionColumns = (spec: PartitionSpec, schemas: readonly Schema[]): PartitionColumn[] =>
  spec.fields.map((partition) => {
    const sources = schemas
      .toReversed()
      .flatMap((schema) => fieldsById(schema).get(partition['source-id']) ?? []);
    const source = sources[0];
    if (!source) {
      throw new Error(
        `partition field ${partition.name} has source column id ${partition['source-id']}, which no schema has`,
      );
    }
    return {
      fieldId: partition['field-id'],
      name: partition.name,
      avroName: avroName(partition.name),
      transform: partition.transform,
      sourceId: partition['source-id'],
      sourceType: source.type,
      type: resultType(partition.transform, source.type),
    };
  });
