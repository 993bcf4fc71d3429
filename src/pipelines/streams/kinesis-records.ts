import { createHash } from 'node:crypto';

/** One event of a Kinesis record. A record has several if the Kinesis Producer Library aggregated them. */
export type Unpacked = { readonly key: string; readonly data: Uint8Array };

/** A shard's hash key range, inclusive at both ends. */
export type HashRange = { readonly first: bigint; readonly last: bigint };

/** Magic bytes of an aggregated record. They are followed by a protobuf message and its MD5. */
const packedMark = Buffer.from([0xf3, 0x89, 0x9a, 0xc2]);

const md5 = (bytes: Uint8Array | string): Buffer => createHash('md5').update(bytes).digest();

/** Parses the varint and length-delimited fields of a protobuf message. */
const fieldsOf = (bytes: Buffer): [field: number, value: number | Buffer][] => {
  let at = 0;
  const number = (): number => {
    for (let value = 0, scale = 1; ; scale *= 128) {
      const byte = bytes.readUInt8(at++);
      value += (byte % 128) * scale;
      if (byte < 128) return value;
    }
  };
  const fields: [number, number | Buffer][] = [];
  while (at < bytes.length) {
    const tag = number();
    const value = number();
    const field = Math.floor(tag / 8);
    if (tag % 8 === 0) fields.push([field, value]);
    else {
      fields.push([field, bytes.subarray(at, at + value)]);
      at += value;
    }
  }
  return fields;
};

/**
 * De-aggregates a record in the Kinesis Producer Library's format (aggregation-format.md). After a shard
 * split, the library may aggregate an event for the old shard, and then resends it. So events outside the
 * shard's hash range are dropped, as in Amazon's own consumers.
 */
export const unpackRecord = (key: string, data: Uint8Array, { first, last }: HashRange): Unpacked[] => {
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  const message = bytes.subarray(packedMark.length, -16);
  const isPacked = bytes.indexOf(packedMark) === 0 && md5(message).equals(bytes.subarray(-16));
  if (!isPacked) return [{ key, data }];
  const fields = fieldsOf(message);
  const [keys, hashes] = [1, 2].map((wanted) =>
    fields.flatMap(([field, value]) => (field === wanted ? [String(value)] : [])),
  );
  return fields.flatMap(([field, value]) => {
    if (field !== 3 || typeof value === 'number') return [];
    const event = new Map(fieldsOf(value));
    const own = keys?.[Number(event.get(1))] ?? '';
    const given = event.has(2) ? hashes?.[Number(event.get(2))] : undefined;
    const hash = BigInt(given ?? `0x${md5(own).toString('hex')}`);
    const packed = event.get(3);
    return packed instanceof Buffer && hash >= first && hash <= last ? [{ key: own, data: packed }] : [];
  });
};
