import { createPrivateKey, type KeyObject, randomBytes, sign } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, rename, unlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  calculateJwkThumbprint,
  compactVerify,
  createLocalJWKSet,
  errors,
  exportJWK,
  generateKeyPair,
} from 'jose';
import { z } from 'zod';
import { codeOf } from '../../shared/errors.ts';
import type { Config } from '../config.ts';
import { ExpectedError } from '../errors.ts';
import { syncFolder } from '../sync-folder.ts';
import { homeSecret } from './home-secret.ts';

// Ed25519 (RFC 8037) is used instead of ES256 because its signatures are deterministic: a retried job
// produces the same bytes, which can be compared and de-duplicated, and signing needs no randomness. `alg` is
// `EdDSA` instead of `Ed25519` (RFC 9864), since more verifiers support it.
const algorithm = 'EdDSA';

const base64Url32 = z.base64url().length(43, { error: 'expected 32 bytes in base64url (43 characters)' });

const publicShape = z.object({
  kty: z.literal('OKP'),
  crv: z.literal('Ed25519'),
  x: base64Url32,
  kid: z.string().min(1).max(200),
  alg: z.literal(algorithm).default(algorithm),
  use: z.literal('sig').default('sig'),
  /**
   * When the key was generated, in seconds since 1970. The member name `iat` comes from OpenID Federation.
   */
  iat: z.int().nonnegative().optional(),
});
const privateShape = publicShape.extend({ d: base64Url32.optional() });

export type PublicJwk = z.output<typeof publicShape>;
type StoredJwk = z.output<typeof privateShape>;

/** A JWK Set (RFC 7517) of public keys. */
export type PublicJwks = { readonly keys: readonly PublicJwk[] };

/**
 * The loaded signing keys. The first key in the key file makes new signatures, and all keys are accepted for
 * verification.
 */
export type SigningKeys = {
  readonly kid: string;
  readonly privateKey: KeyObject;
  readonly jwks: PublicJwks;
};

/**
 * The key file's path, and whether it may be created if absent. `text` holds the keys if they were given
 * inline.
 */
export type KeysFile = { readonly path: string; readonly createIfAbsent?: boolean; readonly text?: string };

/**
 * Locates the configured signing keys. They are generated only in `LASTRO_HOME` with an embedded database. A
 * configured file that is missing is an unmounted secret, and generating keys would give every replica its
 * own.
 * @throws ExpectedError if CERTIFICATE_KEYS is neither JSON nor a file. The value may be the keys, so it is
 * not quoted.
 */
export const signingKeysFile = ({
  CERTIFICATE_KEYS: given,
  LASTRO_HOME,
  DATABASE_URL,
}: Pick<Config, 'CERTIFICATE_KEYS' | 'LASTRO_HOME' | 'DATABASE_URL'>): KeysFile => {
  if (given?.trimStart().startsWith('{')) return { path: 'CERTIFICATE_KEYS', text: given };
  if (given !== undefined && !existsSync(given))
    throw new ExpectedError(
      'CERTIFICATE_KEYS: the file does not exist or cannot be reached, and the value is not a JWK Set, which starts with "{". Check the path, or remove any quotes around the JSON. For a new installation, generate the keys with `lastro secrets new`.',
    );
  return given === undefined
    ? { path: join(LASTRO_HOME, 'signing-keys.json'), createIfAbsent: DATABASE_URL === undefined }
    : { path: given, createIfAbsent: false };
};

/** Returns the public keys, for `/.well-known/jwks.json` and offline verification. */
export const publicJwks = (keys: SigningKeys): PublicJwks => keys.jwks;

const withoutPrivateHalf = ({ d: _, ...publicHalf }: StoredJwk): PublicJwk => publicHalf;

const parseJson = (text: string, path: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    if (text.startsWith('{keys:'))
      throw new ExpectedError(
        `${path}: its double quotes are missing, probably removed by a shell. Put the value in single quotes, as \`lastro secrets new --shell\` does`,
      );
    // The parser's own message quotes the text around the mistake, which here may be a private key.
    throw new ExpectedError(
      `${path}: expected a JWK Set, but its ${text.length} characters are not valid JSON; restore the file from a backup`,
    );
  }
};

const parseKeySet = <Shape extends z.ZodType<PublicJwk>>(
  text: string,
  path: string,
  shape: Shape,
): z.output<Shape>[] => {
  const schema = z.object({ keys: z.array(shape).min(1, { error: 'expected at least one key' }) });
  const parsed = schema.safeParse(parseJson(text, path));
  if (!parsed.success) {
    const lines = parsed.error.issues.map((issue) => `  /${issue.path.join('/')}: ${issue.message}`);
    throw new ExpectedError(`${path}: not a valid JWK Set of Ed25519 keys:\n${lines.join('\n')}`);
  }
  const kids = parsed.data.keys.map((key) => key.kid);
  const repeated = kids.find((kid, index) => kids.indexOf(kid) !== index);
  if (repeated !== undefined)
    throw new ExpectedError(`${path}: duplicate "kid" "${repeated}"; remove one of the two keys`);
  return parsed.data.keys;
};

/**
 * Parses a JWK Set of public keys, as a bank's `/.well-known/jwks.json` gives it. Private members are dropped.
 * @throws ExpectedError naming the file and each mistake.
 */
export const parsePublicJwks = (text: string, path: string): PublicJwks => ({
  keys: parseKeySet(text, path, publicShape),
});

const importKeys = async (stored: readonly StoredJwk[], path: string): Promise<SigningKeys> => {
  const [first] = stored;
  if (first?.d === undefined)
    throw new ExpectedError(`${path}: the first key is the signing key, but it has no private part ("d")`);
  const privateKey = readPrivateKey(first);
  if (privateKey === undefined)
    throw new ExpectedError(
      `${path}: the first key is not a usable Ed25519 key; restore the file from a backup`,
    );
  const keys: SigningKeys = {
    kid: first.kid,
    privateKey,
    jwks: { keys: stored.map(withoutPrivateHalf) },
  };
  // Check that the private key matches the public one; otherwise its signatures could not be verified.
  const probe = await signJws({ keys, type: 'probe' }, 'probe');
  if (!(await verifyJws({ jwks: keys.jwks, type: 'probe' }, probe)).valid)
    throw new ExpectedError(
      `${path}: "d" does not match "x" in the first key; restore the file from a backup`,
    );
  return keys;
};

const readPrivateKey = ({ kty, crv, x, d = '' }: StoredJwk): KeyObject | undefined => {
  try {
    return createPrivateKey({ key: { kty, crv, x, d }, format: 'jwk' });
  } catch {
    return undefined;
  }
};

const makeKey = async (now: Date): Promise<StoredJwk> => {
  const { privateKey } = await generateKeyPair(algorithm, { crv: 'Ed25519', extractable: true });
  const jwk = await exportJWK(privateKey);
  const kid = await calculateJwkThumbprint(jwk);
  return privateShape.parse({ ...jwk, kid, iat: Math.floor(now.getTime() / 1000) });
};

const readKeys = async (path: string): Promise<string | undefined> => {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return undefined;
    throw new ExpectedError(`${path}: the signing keys cannot be read (${codeOf(error) || String(error)})`);
  }
};

/** A private JWK Set with one new key, as JSON in one line. */
export const newSigningKeys = async (now: Date): Promise<string> =>
  JSON.stringify({ keys: [await makeKey(now)] });

/**
 * Loads the keys that sign certificates and audit seals from a private JWK Set, `{ "keys": [...] }`.
 * An absent file is made, with mode 0600, unless `createIfAbsent` is false; processes that start at the same
 * moment end with the same keys.
 * @throws ExpectedError when the file is absent and may not be made, cannot be read, or is damaged.
 */
export const loadSigningKeys = async (
  { path, createIfAbsent = true, text: given }: KeysFile,
  now = new Date(),
): Promise<SigningKeys> => {
  let text = given ?? (await readKeys(path));
  if (text === undefined && createIfAbsent) text = await homeSecret(path, () => newSigningKeys(now));
  if (text === undefined)
    throw new ExpectedError(
      `${path}: the private JWK Set for signing certificates does not exist. All processes that share a database need the same keys: set CERTIFICATE_KEYS to the JWK Set or its path. For a new installation, generate them with \`lastro secrets new\`.`,
    );
  return importKeys(parseKeySet(text, path, privateShape), path);
};

/**
 * Adds a new signing key at the start of the file. Older keys stay for verification, but their private parts
 * are deleted. Running processes use the keys that they loaded until they reload.
 * @returns the new keys
 * @throws ExpectedError if the file is absent or damaged, or another rotation holds its lock file
 */
export const rotateSigningKeys = async (path: string, now = new Date()): Promise<SigningKeys> => {
  const lock = `${path}.lock`;
  try {
    await writeFile(lock, '', { flag: 'wx', mode: 0o600 });
  } catch (error) {
    if (codeOf(error) === 'EEXIST')
      throw new ExpectedError(
        `${lock} exists: another rotation is running; if none is, remove that file and try again`,
        1,
      );
    throw new ExpectedError(`${path}: the keys cannot be rotated (${codeOf(error) || String(error)})`);
  }
  try {
    const text = await readKeys(path);
    if (text === undefined)
      throw new ExpectedError(`${path}: cannot rotate the signing keys because the file does not exist`);
    const stored = parseKeySet(text, path, privateShape);
    await importKeys(stored, path);
    const next: StoredJwk[] = [await makeKey(now), ...stored.map(withoutPrivateHalf)];
    const beside = `${path}.${randomBytes(6).toString('hex')}.tmp`;
    await writeFile(beside, `${JSON.stringify({ keys: next }, null, 2)}\n`, { mode: 0o600, flush: true });
    await rename(beside, path);
    await syncFolder(dirname(path));
    return await importKeys(next, path);
  } finally {
    await unlink(lock);
  }
};

/**
 * Plans a two-stage key rotation, as two private JWK Sets in JSON. `publish` adds a new key for verification only.
 * `activate` signs with the new key; deploy it only after every process has `publish`. Nothing is written.
 * @throws ExpectedError if the keys are absent or damaged
 */
export const planKeyRotation = async (
  { path, text: given }: KeysFile,
  now = new Date(),
): Promise<{ publish: string; activate: string }> => {
  const text = given ?? (await readKeys(path));
  if (text === undefined)
    throw new ExpectedError(`${path}: cannot rotate the signing keys because the file does not exist`);
  const stored = parseKeySet(text, path, privateShape);
  await importKeys(stored, path);

  // If the `publish` stage is already deployed, reuse its new key instead of generating another.
  const published = stored.slice(1).find(({ d, iat = 0 }) => d !== undefined && iat >= (stored[0]?.iat ?? 0));
  const next = published ?? (await makeKey(now));
  const older = stored.filter((key) => key !== next);
  return {
    publish: JSON.stringify({ keys: [...older, next] }),
    activate: JSON.stringify({ keys: [next, ...older.map(withoutPrivateHalf)] }),
  };
};

/**
 * Signs a text as a compact JWS (RFC 7515). `type` goes into the protected header as `typ`, so that what was
 * signed for one use (an audit seal) is never taken for another (a certificate).
 */
export const signJws = async (
  { keys, type }: { keys: SigningKeys; type: string },
  payload: string,
): Promise<string> => {
  const header = JSON.stringify({ alg: algorithm, kid: keys.kid, typ: type });
  const signed = `${base64Url(header)}.${base64Url(payload)}`;
  // Signs with node:crypto instead of jose, whose WebCrypto call switches threads at twice the cost of the
  // signature.
  return `${signed}.${sign(null, Buffer.from(signed), keys.privateKey).toString('base64url')}`;
};

const base64Url = (text: string): string => Buffer.from(text).toString('base64url');

export type VerifiedJws =
  | { valid: true; kid: string; payload: string }
  | { valid: false; code: 'malformed' | 'wrong_type' | 'unknown_key' | 'bad_signature'; message: string };

const invalid = (code: Extract<VerifiedJws, { valid: false }>['code'], message: string): VerifiedJws => ({
  valid: false,
  code,
  message,
});

/**
 * Verifies a compact JWS from `signJws` against public keys. An invalid JWS is returned as a result, not
 * thrown.
 */
export const verifyJws = async (
  { jwks, type }: { jwks: PublicJwks; type: string },
  jws: string,
): Promise<VerifiedJws> => {
  const keySet = createLocalJWKSet({ keys: [...jwks.keys] });
  try {
    const { payload, protectedHeader } = await compactVerify(
      jws,
      (header, token) => {
        // Require a `kid` header, which Lastro always sets. A key set with a single key would otherwise match
        // a token that has none.
        if (header.kid === undefined) throw new errors.JWKSNoMatchingKey();
        return keySet(header, token);
      },
      { algorithms: [algorithm] },
    );
    if (protectedHeader.typ !== type)
      return invalid(
        'wrong_type',
        `expected a JWS of type "${type}", found "${String(protectedHeader.typ)}"`,
      );
    return {
      valid: true,
      kid: String(protectedHeader.kid),
      payload: new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(payload),
    };
  } catch (error) {
    if (error instanceof errors.JWKSNoMatchingKey)
      return invalid(
        'unknown_key',
        `the signing key is not among the ${jwks.keys.length} public keys given (known: ${jwks.keys.map((key) => key.kid).join(', ')})`,
      );
    if (error instanceof errors.JWSSignatureVerificationFailed)
      return invalid(
        'bad_signature',
        'the signature does not match the content: it was changed after it was signed',
      );
    if (error instanceof errors.JOSEError || error instanceof TypeError)
      return invalid('malformed', `expected a compact JWS signed with ${algorithm} (${error.message})`);
    throw error;
  }
};
