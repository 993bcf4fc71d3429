import { hash, randomBytes } from 'node:crypto';
import { z } from 'zod';
import {
  type PublicJwks,
  type SigningKeys,
  signJws,
  verifyJws,
} from '../../platform/security/signing-keys.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { hashBytes, type Item, itemHash, textOf } from '../items/item.ts';
import { saltBytes } from '../journal/receipts.ts';
import { leafHash, rootFromProof } from './merkle.ts';

/** The inputs of a Merkle leaf. The hash and salt are hex strings. */
type LeafParts = {
  readonly orderId: string;
  readonly versionHash: string;
  readonly salt: string;
  readonly archivedAt: string;
};

/**
 * Computes an order's Merkle leaf. The leaf depends on the salt only through the salted hash, so once the
 * salt is destroyed the leaf cannot be linked to an order. Salt and hash have fixed lengths, so plain
 * concatenation is unambiguous and needs no HMAC.
 */
export const leafOf = ({ orderId, versionHash, salt, archivedAt }: LeafParts): Buffer => {
  const saltedHash = hash('sha256', `${salt}${versionHash}`, 'hex');
  return leafHash(canonicalJson({ orderId, saltedHash, archivedAt }));
};

/**
 * Generates the salts and Merkle leaves of a batch. Each salt is 16 random bytes, which prevents guessing the
 * order behind a leaf.
 */
export const makeLeaves = (
  { ids, hashes }: { readonly ids: readonly string[]; readonly hashes: Buffer },
  archivedAt: string,
): { salts: Buffer; leaves: Buffer } => {
  const salts = randomBytes(saltBytes * ids.length);
  const leaves = Buffer.allocUnsafe(hashBytes * ids.length);
  for (const [at, orderId] of ids.entries()) {
    const versionHash = hashes.toString('hex', at * hashBytes, (at + 1) * hashBytes);
    const salt = salts.toString('hex', at * saltBytes, (at + 1) * saltBytes);
    leafOf({ orderId, versionHash, salt, archivedAt }).copy(leaves, at * hashBytes);
  }
  return { salts, leaves };
};

const statementType = 'vnd.lastro.archive-root+jws';

const statementShape = z.object({
  batch: z.string(),
  source: z.string(),
  areaId: z.string(),
  /** Month in which the batch's orders were created, such as `2025-03`. */
  month: z.string(),
  orders: z.int().positive(),
  /** Root of the tree of leaves (RFC 6962, SHA-256), in hexadecimal. */
  root: z.string().regex(/^[0-9a-f]{64}$/),
  archivedAt: z.iso.datetime(),
});

/** The signed summary of a batch. Compaction and erasures do not change it. */
export type Statement = z.output<typeof statementShape>;

/**
 * Signs a batch's statement (its summary, with the Merkle root). Ed25519 is deterministic, so the same
 * statement always gives the same JWS.
 */
export const signStatement = (keys: SigningKeys, statement: Statement): Promise<string> =>
  signJws({ keys, type: statementType }, canonicalJson(statement));

/**
 * Verifies the signature of a batch's statement (its signed summary).
 * @returns the statement, or the reason why it cannot be trusted
 */
export const readStatement = async (jwks: PublicJwks, jws: string): Promise<Statement | string> => {
  const verified = await verifyJws({ jwks, type: statementType }, jws);
  if (!verified.valid) return verified.message;
  const parsed = statementShape.safeParse(JSON.parse(verified.payload));
  return parsed.success ? parsed.data : 'the signed payload is not an archive batch statement';
};

const hex = (bytes: number) =>
  z.string().regex(new RegExp(`^[0-9a-f]{${bytes * 2}}$`), `expected ${bytes} bytes in hexadecimal`);

/** The file that `lastro archive receipt` writes. `locator` and `removal` are for people and are not signed. */
export const receiptShape = z.object({
  kind: z.literal('lastro-archive-receipt'),
  version: z.literal(1),
  order: z.object({ orderId: z.string(), versionHash: hex(32), salt: hex(16), archivedAt: z.iso.datetime() }),
  proof: z.object({ index: z.int().nonnegative(), size: z.int().positive(), path: z.array(hex(32)).max(64) }),
  statement: z.string(),
  locator: z.record(z.string(), z.unknown()).optional(),
  removal: z.object({ outcome: z.string(), at: z.string().nullable() }).optional(),
});

export type Receipt = z.output<typeof receiptShape>;

type ReceiptVerdict =
  | { readonly valid: true; readonly statement: Statement }
  | { readonly valid: false; readonly reason: string };

const bytesOf = (text: string): Uint8Array => Buffer.from(text, 'hex');

/**
 * Verifies a receipt with only the public keys: its leaf must lead to the root in a signed statement. If
 * `item` is given, it must be the archived version.
 */
export const verifyReceipt = async (
  receipt: Receipt,
  { jwks, item }: { jwks: PublicJwks; item?: Item },
): Promise<ReceiptVerdict> => {
  const { order, proof } = receipt;
  const no = (reason: string): ReceiptVerdict => ({ valid: false, reason });
  // In a DynamoDB table with a non-standard schema the id attribute has another name, so only the hash check
  // below detects a different order.
  if (item?.ordem_id !== undefined && textOf(item.ordem_id) !== order.orderId)
    return no('the item belongs to a different order');
  if (item !== undefined && itemHash(item) !== order.versionHash)
    return no('the item is not the version that was archived');
  const statement = await readStatement(jwks, receipt.statement);
  if (typeof statement === 'string') return no(`the statement cannot be trusted: ${statement}`);
  if (statement.orders !== proof.size)
    return no(
      `the statement covers ${plainCount(statement.orders, 'order')}, but the proof covers ${proof.size}`,
    );
  if (statement.archivedAt !== order.archivedAt) return no('the archive time does not match the statement');
  const leaf = leafOf(order);
  const root = rootFromProof(leaf, { ...proof, path: proof.path.map(bytesOf) });
  if (!root || Buffer.from(root).toString('hex') !== statement.root) {
    return no(
      'the proof does not match the signed root: the order, its hash, its salt or the path was changed',
    );
  }
  return { valid: true, statement };
};
