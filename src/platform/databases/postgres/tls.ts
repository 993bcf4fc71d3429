/** Chooses the TLS settings of a PostgreSQL source, and explains the errors that they cause. */
import { getCACertificates } from 'node:tls';
import type pg from 'pg';
import { codeOf, messageOf } from '../../../shared/errors.ts';
import { rdsAuthorities } from '../rds.ts';

type Tls = pg.ClientConfig['ssl'];

const unverified = { rejectUnauthorized: false };

/** The `sslmode` values for which `pg` verifies the server's certificate. `psql` does so only for the last two. */
const verifyingModes = ['prefer', 'require', 'verify-ca', 'verify-full'];

/** Returns the TLS settings to try first, and whether to retry without TLS if that attempt fails. */
export const tlsPlan = async (
  url: string,
  { ssl, host = '' }: pg.ClientConfig,
  { PGSSLMODE }: NodeJS.ProcessEnv = process.env,
): Promise<{ ssl: Tls; mayFallBack: boolean }> => {
  // The driver knows this value, but its URL parser drops it.
  if (ssl === undefined && new URL(url).searchParams.get('ssl') === 'no-verify')
    return { ssl: unverified, mayFallBack: false };
  if (ssl === undefined && !PGSSLMODE && !host.startsWith('/')) return { ssl: unverified, mayFallBack: true };

  const stated = ssl ?? verifyingModes.includes(PGSSLMODE ?? '');
  const options = typeof stated === 'object' ? stated : {};
  const authorities = stated && !options.ca && (await rdsAuthorities(host));
  // RDS Proxy's certificate comes from a public CA, so keep trusting the default CAs too.
  return {
    ssl: authorities ? { ...options, ca: [...getCACertificates(), ...authorities] } : ssl,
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
const withRemedy = (cause: unknown): unknown => {
  const [, remedy] = remedies.find(([symptom]) => symptom.test(`${codeOf(cause)} ${messageOf(cause)}`)) ?? [];
  return remedy
    ? Object.assign(new Error(`${messageOf(cause)}; ${remedy}`, { cause }), { code: codeOf(cause) })
    : cause;
};

const isUnreachable = (error: unknown): boolean =>
  /^(ECONNREFUSED|E\w+UNREACH|ENOTFOUND|EAI_AGAIN|ETIMEDOUT)$/.test(codeOf(error)) ||
  messageOf(error) === 'timeout expired';

/** Connects with a URL's TLS settings. If it has none, TLS is tried first and then clear text, as `psql` does. */
export const connectWithTls = async <Client>(
  url: string,
  options: pg.ClientConfig,
  connect: (options: pg.ClientConfig) => Promise<Client>,
): Promise<Client> => {
  const { ssl, mayFallBack } = await tlsPlan(url, options);

  try {
    return await connect({ ...options, ssl });
  } catch (first) {
    if (!mayFallBack || isUnreachable(first)) throw withRemedy(first);

    return connect({ ...options, ssl: false }).catch((second: unknown) => {
      if (noTls.test(messageOf(first))) throw second;
      // If the server requires TLS, report the TLS attempt's error, which has the real cause, such as a wrong password.
      throw needsTls.test(messageOf(second)) ? withRemedy(first) : second;
    });
  }
};
