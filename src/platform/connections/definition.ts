import { resolve } from 'node:path';
import { z } from 'zod';
import { isCidr } from '../networks.ts';
import { url } from '../setting-schemas.ts';

/** The operations of partners that orders can do without. */
export const optionalOperations = ['companies', 'arrivals', 'civilRecords'] as const;

/** A secret: its text, or the environment variable or file that holds it. A file is read at each use. */
export type Secret = string | { readonly env: string } | { readonly file: string };

type Addresses = {
  readonly url: string;
  readonly secondUrl?: string | undefined;
  readonly auth?: { readonly type: string; readonly tokenUrl?: string } | undefined;
  readonly tls?: object | undefined;
};

/** Whoever writes `tls` expects encryption, so a connection that has it must have an https address. */
const checkTlsIsUsed = ({ url, secondUrl, auth, tls }: Addresses, context: z.RefinementCtx): void => {
  const usesTls = [url, secondUrl, auth?.tokenUrl].some((address) => /^\s*https:/i.test(address ?? ''));
  if (tls && !usesTls) {
    const message = 'nothing would be encrypted; write the url with https, or remove tls';
    context.addIssue({ code: 'custom', path: ['tls'], message });
  }
};

/**
 * Returns the Zod schemas that validate connection settings. Relative file paths are resolved against
 * `folder`.
 */
export const connectionSchemas = (folder: string) => {
  const path = z
    .string()
    .min(1)
    .transform((text) => resolve(folder, text));
  const secret = z.union(
    [z.string().min(1), z.strictObject({ env: z.string().min(1) }), z.strictObject({ file: path })],
    { error: 'expected text, { env: NAME } or { file: PATH }' },
  );
  const pem = z.union([path, z.strictObject({ env: z.string().min(1) })], {
    error: 'expected the path of a PEM file, or { env: NAME }',
  });
  const address = url('http', 'https').refine(
    (text) => !/^[^/]*\/\/[^/]*@/.test(text),
    'expected a URL without credentials; put them in auth',
  );
  const milliseconds = z.int().min(10).max(3_600_000);

  const tls = z
    .strictObject({
      ca: pem.optional(),
      cert: pem.optional(),
      key: pem.optional(),
      pfx: path.optional(),
      passphrase: secret.optional(),
      serverName: z.string().min(1).optional(),
    })
    .refine(({ cert, key }) => (cert === undefined) === (key === undefined), 'expected cert and key together')
    .refine(({ cert, pfx }) => !(cert && pfx), 'expected cert and key, or pfx, but not both');

  const oauth = z.strictObject({
    type: z.literal('oauth'),
    tokenUrl: address,
    clientId: secret,
    /** If absent, the client authenticates with its TLS certificate instead (RFC 8705). */
    clientSecret: secret.optional(),
    clientAuth: z.enum(['basic', 'post']).optional(),
    scope: z.string().optional(),
    parameters: z.record(z.string(), z.string()).optional(),
  });
  const login = { username: secret, password: secret };

  const http = z.strictObject({
    url: address,
    auth: z
      .discriminatedUnion('type', [
        oauth,
        z.strictObject({ type: z.literal('bearer'), token: secret }),
        z.strictObject({ type: z.literal('basic'), ...login }),
      ])
      .optional(),
    tls: tls.optional(),
    headers: z.record(z.string().regex(/^[\w-]+$/, 'expected the name of a header'), secret).optional(),
    compression: z.boolean().optional(),
    timeoutMs: milliseconds.optional(),
    connectTimeoutMs: milliseconds.optional(),
    allowedNetworks: z
      .array(z.string().refine(isCidr, 'expected a network such as 10.0.0.0/8'))
      .min(1)
      .optional(),
  });

  return {
    http: http.superRefine(checkTlsIsUsed),
    tls,
    oauth,
    partner: http
      .extend({
        secondUrl: address.optional(),
        healthPath: z.string().startsWith('/').optional(),
        /** The operations that the partner does not offer. Lastro never calls them. */
        lacks: z.array(z.enum(optionalOperations)).optional(),
      })
      .superRefine(checkTlsIsUsed),
    webhook: http
      .extend({
        signingSecrets: z.array(secret).min(1).max(3).optional(),
        /** The receiver gets every message of these areas, and no other. */
        areas: z
          .array(
            z
              .string('expected the id of an area; put a number in quotes')
              .regex(/^[\w.-]{1,64}$/, 'expected the id of an area'),
          )
          .min(1)
          .optional(),
      })
      .superRefine(checkTlsIsUsed)
      .refine(({ areas, signingSecrets }) => !areas || signingSecrets, {
        path: ['signingSecrets'],
        error: "required with areas: an area's webhook has its own secret",
      }),
    // Revocation checks call the URLs written in certificates, so this connection has no URL and no
    // credentials. Without `allowedNetworks`, it reaches public addresses only.
    revocation: http.pick({ timeoutMs: true, connectTimeoutMs: true, allowedNetworks: true }),
    serviceNow: http
      .extend({
        assignmentGroup: z.string().min(1).optional(),
        closeCode: z.string().min(1).optional(),
      })
      .superRefine(checkTlsIsUsed),
    smtp: z.strictObject({
      auth: z
        .discriminatedUnion('type', [
          oauth.extend({ username: secret }),
          z.strictObject({ type: z.literal('basic'), ...login }),
        ])
        .optional(),
      tls: tls.optional(),
      timeoutMs: milliseconds.optional(),
    }),
    database: z.strictObject({
      url: z
        .string()
        .refine(
          (text) => /^postgres(ql)?:\/\/[^/]/.test(text) && URL.canParse(text),
          'expected postgres://HOST/DATABASE',
        )
        .refine((text) => !URL.parse(text)?.password, 'expected a URL without a password; put it in auth'),
      auth: z.strictObject({ type: z.literal('basic'), ...login }).optional(),
    }),
    kafka: z.strictObject({
      brokers: z.array(z.string().regex(/^[^\s,:/@]+:\d+$/, 'expected host:port')).min(1),
      tls: z.union([z.boolean(), tls]).optional(),
      auth: z
        .discriminatedUnion('type', [
          z.strictObject({ type: z.enum(['plain', 'scram-sha-256', 'scram-sha-512']), ...login }),
          z.strictObject({ type: z.literal('aws-iam'), region: z.string().min(1) }),
        ])
        .optional(),
      schemaRegistry: http.superRefine(checkTlsIsUsed).optional(),
    }),
  };
};

type Output<Name extends keyof ReturnType<typeof connectionSchemas>> = z.output<
  ReturnType<typeof connectionSchemas>[Name]
>;

/** How Lastro reaches an HTTP service: address, credentials, TLS, headers and limits. */
export type HttpConnection = Output<'http'>;
export type TlsSettings = Output<'tls'>;
export type OAuthSettings = Output<'oauth'>;
export type PartnerConnection = Output<'partner'>;
export type WebhookReceiver = Output<'webhook'>;
export type ServiceNowConnection = Output<'serviceNow'>;
export type RevocationConnection = Output<'revocation'>;
export type SmtpConnection = Output<'smtp'>;
export type KafkaConnection = Output<'kafka'>;
