import { codeOf, messageOf } from '../../shared/errors.ts';

/**
 * Why a request got no usable response. `credentials`: a secret is missing or the token endpoint refused it, so a retry
 * does not help.
 */
export type FailureKind = 'timeout' | 'connection' | 'credentials' | 'too_large' | 'bad_encoding';

/**
 * A request failed without a usable HTTP response, as opposed to getting an error status. The message names
 * the cause and contains no secret.
 */
export class ConnectionError extends Error {
  readonly kind: FailureKind;

  constructor(kind: FailureKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'ConnectionError';
    this.kind = kind;
  }
}

const causes: readonly (readonly [RegExp, string])[] = [
  [
    /^(SELF_SIGNED_CERT|DEPTH_ZERO|UNABLE_TO_(GET|VERIFY))/,
    "the server's certificate authority is unknown; set tls.ca",
  ],
  [/^CERT_HAS_EXPIRED/, "the server's certificate has expired"],
  [/^ERR_TLS_CERT_ALTNAME/, "the server's certificate is for another host name"],
  [
    /ALERT_(CERTIFICATE_REQUIRED|HANDSHAKE_FAILURE)/,
    'the server may require a client certificate; set tls.cert and tls.key',
  ],
  [
    /ALERT_(UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_)/,
    'the server requires a client certificate that it trusts; check tls.cert and tls.key',
  ],
  [/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/, 'the server does not use TLS on this port'],
  [/^(ENOTFOUND|EAI_AGAIN)/, 'the host name does not resolve'],
  [/^ECONNREFUSED/, 'nothing listens at this address'],
];

/** What a socket or TLS error means for an operator, with its code; undefined for other errors. */
export const networkCause = (error: unknown): string | undefined => {
  const code = codeOf(error);
  const cause = causes.find(([pattern]) => pattern.test(code))?.[1];
  return cause && `${code}: ${cause}`;
};

/** Classifies what a request threw. */
export const connectionErrorOf = (error: unknown): ConnectionError => {
  if (error instanceof ConnectionError) return error;
  const code = codeOf(error);
  const kind = code.endsWith('_TIMEOUT') ? 'timeout' : 'connection';
  const message = networkCause(error) ?? [code, messageOf(error)].filter((part) => part !== '').join(': ');
  return new ConnectionError(kind, message, { cause: error });
};
