/** Chooses the TLS settings of a PostgreSQL connection, and explains the errors that they cause. */
import type pg from 'pg';
import { codeOf, messageOf } from '../../shared/errors.ts';
import { trustedForRds } from '../rds.ts';

export type Tls = pg.ClientConfig['ssl'];

const unverified = { rejectUnauthorized: false };

/** The `sslmode` values for which `pg` verifies the server's certificate. `psql` does so only for the last two. */
const verifyingModes = ['prefer', 'require', 'verify-ca', 'verify-full'];

/** Returns the TLS settings to try first, and whether to retry without TLS if that attempt fails. */
export const tlsPlan = async (
  { ssl, host = '' }: pg.ClientConfig,
  { PGSSLMODE }: NodeJS.ProcessEnv = process.env,
): Promise<{ ssl: Tls; mayFallBack: boolean }> => {
  if (ssl === undefined && !PGSSLMODE && !host.startsWith('/')) return { ssl: unverified, mayFallBack: true };

  const stated = ssl ?? verifyingModes.includes(PGSSLMODE ?? '');
  const options = typeof stated === 'object' ? stated : {};
  const authorities = stated && !options.ca && (await trustedForRds(host));
  // The driver makes `key` non-enumerable, so it is copied by name.
  return {
    ssl: authorities ? { ...options, key: options.key, ca: authorities } : ssl,
    mayFallBack: false,
  };
};

const noTls = /does not support SSL/;
const needsTls = /no encryption|SSL off|SSL (connection is )?required/;

const remedies: readonly (readonly [symptom: RegExp, remedy: string])[] = [
  [noTls, 'to connect without TLS, set sslmode=disable in the URL'],
  [needsTls, 'if the server requires TLS, set sslmode=verify-full in the URL, or leave sslmode out'],
  [/SSL encryption|SSL on/, 'if the server refuses TLS for this user, set sslmode=disable in the URL'],
  [
    /client certificate|certificate required|alert unknown ca/,
    'add sslcert=FILE&sslkey=FILE to the URL, with a certificate that the server trusts',
  ],
  [
    /ERR_TLS_CERT_ALTNAME_INVALID/,
    "use the certificate's host name, or check only its authority with sslmode=verify-ca&uselibpqcompat=true&sslrootcert=FILE",
  ],
  [
    /CERT_HAS_EXPIRED|CERT_NOT_YET_VALID/,
    "renew the server's certificate; sslmode=no-verify encrypts without verifying it",
  ],
  [
    /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY)|CERT_SIGNATURE/,
    "add sslrootcert=FILE to the URL, with the server's certificate authority; sslmode=no-verify encrypts without verifying the server",
  ],
  [
    /ERR_SSL_|EPROTO/,
    'the TLS handshake failed: enable TLS 1.2 or later on the server, or set sslmode=disable in the URL',
  ],
];

/** Extends a TLS error's message with the URL parameter that fixes it. Other errors are returned unchanged. */
export const withRemedy = (cause: unknown): unknown => {
  const [, remedy] = remedies.find(([symptom]) => symptom.test(`${codeOf(cause)} ${messageOf(cause)}`)) ?? [];
  if (remedy && cause instanceof Error && !cause.message.includes(remedy)) cause.message += `; ${remedy}`;
  return cause;
};

export const offersNoTls = (error: unknown): boolean => noTls.test(messageOf(error));

/** Whether no server was reached, so that an attempt without TLS would fail too. */
export const isUnreachable = (error: unknown): boolean =>
  /^(ECONNREFUSED|E\w+UNREACH|ENOTFOUND|EAI_AGAIN|ETIMEDOUT|08001)$/.test(codeOf(error)) ||
  messageOf(error) === 'timeout expired';

/** Chooses the error to report if a connection failed both with and without TLS. */
export const errorOfBoth = (encrypted: unknown, clear: unknown): unknown => {
  // If the server requires TLS, the TLS attempt's error has the real cause, such as a wrong password.
  const requiresTls = !offersNoTls(encrypted) && needsTls.test(messageOf(clear));
  return requiresTls ? withRemedy(encrypted) : clear;
};

/** Connects with a URL's TLS settings. If it has none, TLS is tried first and then clear text, as `psql` does. */
export const connectWithTls = async <Client>(
  url: string,
  options: pg.ClientConfig,
  connect: (options: pg.ClientConfig) => Promise<Client>,
): Promise<Client> => {
  // The driver knows this value, but its URL parser drops it.
  const isUnverified = options.ssl === undefined && new URL(url).searchParams.get('ssl') === 'no-verify';
  const { ssl, mayFallBack } = await tlsPlan(isUnverified ? { ssl: unverified } : options);

  try {
    return await connect({ ...options, ssl });
  } catch (first) {
    if (!mayFallBack || isUnreachable(first)) throw withRemedy(first);

    return connect({ ...options, ssl: false }).catch((second: unknown) => {
      throw errorOfBoth(first, second);
    });
  }
};
