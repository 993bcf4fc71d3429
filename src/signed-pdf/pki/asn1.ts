import { type AsnType, fromBER } from 'asn1js';
import { pdfLimits } from '../contract.ts';

export const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);

/** Parses the first BER value, and ignores the padding that follows a signature in a PDF. */
export const parseAsn1 = (bytes: Uint8Array): AsnType => {
  const { offset, result } = fromBER(new Uint8Array(bytes), {
    maxDepth: pdfLimits.nesting,
    maxContentLength: pdfLimits.bytes,
    maxNodes: 500_000,
    parseEmbedded: false,
  });
  if (offset < 0) throw new Error('expected ASN.1');
  return result;
};

export const childrenOf = (node: AsnType | undefined): AsnType[] =>
  node?.idBlock.isConstructed ? (node.valueBlock as unknown as { value: AsnType[] }).value : [];

/** The child with a context-specific tag, such as `[0]`. */
export const taggedChild = (node: AsnType | undefined, tag: number): AsnType | undefined =>
  childrenOf(node).find(({ idBlock }) => idBlock.tagClass === 3 && idBlock.tagNumber === tag);

/** Returns the original bytes of an ASN.1 value, including its tag and length. */
export const encodingOf = (node: AsnType): Buffer => bufferOf(node.valueBeforeDecodeView);

/** The contents of a string of any type. BER may split them into parts. */
export const contentsOf = (node: AsnType | undefined): Buffer => {
  if (!node) throw new Error('expected a value');
  return node.idBlock.isConstructed
    ? Buffer.concat(childrenOf(node).map(contentsOf))
    : encodingOf(node).subarray(node.idBlock.blockLength + node.lenBlock.blockLength);
};

const extentAt = (der: Buffer, at: number): { start: number; end: number } => {
  const first = der.readUInt8(at + 1);
  const digits = first < 0x80 ? 0 : first - 0x80;
  const start = at + 2 + digits;
  const end = start + (first < 0x80 ? first : der.readUIntBE(at + 2, digits));
  if (end > der.length) throw new Error('expected complete DER');
  return { start, end };
};

/**
 * Yields the members of a DER sequence without parsing them, because a CRL can be too large to parse into a
 * tree.
 */
export function* membersOf(der: Buffer): Generator<Buffer> {
  const { start, end } = extentAt(der, 0);
  for (let at = start; at < end; ) {
    const next = extentAt(der, at).end;
    yield der.subarray(at, next);
    at = next;
  }
}
