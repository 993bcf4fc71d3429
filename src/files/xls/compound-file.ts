// The container of an .xls workbook: a small file system of chained sectors ([MS-CFB]).

/** Sector numbers from this one on mark the end of a chain or an unused entry. */
const noSector = 0xfffffffa;
const miniSectorSize = 64;
const miniStreamCutoff = 4_096;
const entrySize = 128;

const numbersIn = (bytes: Buffer): number[] =>
  Array.from({ length: bytes.length >> 2 }, (_, at) => bytes.readUInt32LE(4 * at));

const sectorOf = (bytes: Buffer, size: number, id: number): Buffer => {
  if (id * size >= bytes.length) throw new RangeError('a sector is missing');
  return bytes.subarray(id * size, (id + 1) * size);
};

const readChain = (bytes: Buffer, size: number, table: Buffer, first: number): Buffer => {
  const parts: Buffer[] = [];
  for (let id = first; id < noSector; id = table.readUInt32LE(4 * id))
    if (parts.push(sectorOf(bytes, size, id)) > bytes.length / size + 1)
      throw new RangeError('sectors form a loop');
  return Buffer.concat(parts);
};

/** Returns the top-level stream with this lower-case name, if there is one. @throws RangeError if the file is damaged */
export const readStream = (file: Buffer, name: string): Buffer | undefined => {
  const size = file.readUInt16LE(30) === 12 ? 4_096 : 512;
  const body = file.subarray(size);

  // The header lists the first 109 sectors of the allocation table, and a chain of sectors lists the rest.
  const count = file.readUInt32LE(44);
  if (count > body.length / size) throw new RangeError('a sector is missing');
  const ids = numbersIn(file.subarray(76, 512));
  for (let next = file.readUInt32LE(68); ids.length < count; ) {
    const sector = sectorOf(body, size, next);
    ids.push(...numbersIn(sector.subarray(0, -4)));
    next = sector.readUInt32LE(size - 4);
  }
  const table = Buffer.concat(
    ids
      .slice(0, count)
      .filter((id) => id < noSector)
      .map((id) => sectorOf(body, size, id)),
  );
  const chain = (first: number): Buffer => readChain(body, size, table, first);

  // Only the root's children are visited, because an embedded workbook has a stream of the same name.
  const directory = chain(file.readUInt32LE(48));
  const siblings = new Set([directory.readUInt32LE(76)]);
  for (const id of siblings) {
    if (id >= noSector) continue;

    const entry = sectorOf(directory, entrySize, id);
    siblings.add(entry.readUInt32LE(68)).add(entry.readUInt32LE(72));
    if (entry.toString('utf16le', 0, 64).split('\0')[0]?.toLowerCase() !== name) continue;

    const [first, length] = [entry.readUInt32LE(116), entry.readUInt32LE(120)];
    const stream =
      length < miniStreamCutoff
        ? readChain(chain(directory.readUInt32LE(116)), miniSectorSize, chain(file.readUInt32LE(60)), first)
        : chain(first);
    return stream.subarray(0, length);
  }
  return undefined;
};
