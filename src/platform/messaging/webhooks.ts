import ipaddr from 'ipaddr.js';
import { Webhook } from 'standardwebhooks';
import { plainCount } from '../../shared/wording/counted.ts';
import type { Config } from '../config.ts';
import { connectionFor, connectionsOf } from '../connections/connections.ts';
import type { WebhookReceiver } from '../connections/definition.ts';
import { ConnectionError } from '../connections/errors.ts';
import { openHttpClients } from '../connections/http-client.ts';
import { retryAfterMs } from '../connections/retry-after.ts';
import { secretValue } from '../connections/secrets.ts';
import { PermanentJobError, RetryLaterError } from '../jobs/jobs.ts';
import { isInNetworks } from '../networks.ts';
import { type SandboxConfig, sandboxOrigin, usesSandbox } from '../sandbox.ts';

type SendOptions = {
  /** The areas on whose behalf the message is sent; null for all. Default: none. */
  areas?: readonly string[] | null;
  /** When a caller asked for this attempt. The receiver's earlier failures then do not delay it. */
  requestedAt?: Date | null;
};

export type SendWebhook = (url: string, message: DeliveredMessage, options?: SendOptions) => Promise<void>;

/**
 * Whether an IP address is on the public Internet. Any other (loopback, private, link-local such as a cloud's
 * metadata service, or their IPv4-mapped forms) would allow server-side request forgery.
 */
export const isPublicAddress = (address: string): boolean => {
  if (!ipaddr.isValid(address)) return false;
  const parsed = ipaddr.process(address);
  if (parsed.range() !== 'unicast') return false;
  // All allocated public IPv6 is in 2000::/3 (IANA). Outside it are legacy forms that embed IPv4 addresses.
  return !(parsed instanceof ipaddr.IPv6) || parsed.match(globalUnicast);
};

const globalUnicast = ipaddr.IPv6.parseCIDR('2000::/3');

/** Which destinations webhooks may be sent to, besides the public Internet. */
export type WebhookPolicy = {
  /** Allows any address, also over http. For development only. */
  readonly allowPrivate: boolean;
  readonly allowedNetworks?: readonly string[] | undefined;
  /** Receivers that the operator listed, with their own secrets and credentials. */
  readonly receivers?: readonly WebhookReceiver[] | undefined;
};

type PolicyConfig = SandboxConfig &
  Pick<Config, 'WEBHOOK_ALLOW_PRIVATE' | 'WEBHOOK_ALLOWED_NETWORKS' | 'LASTRO_CONNECTIONS' | 'DATABASE_URL'>;

/** Returns the configured webhook receivers, plus the sandbox's receiver if this installation uses the sandbox. */
const receiversOf = (config: PolicyConfig): WebhookReceiver[] => {
  const listed = Object.values(connectionsOf(config).webhooks);
  const url = `${sandboxOrigin(config)}/sandbox/webhooks`;
  if (connectionFor(listed, new URL(url))) return listed;

  // `lastro up` configures the sandbox only in its own process, so `usesSandbox` is false for a command run in another
  // terminal. Assume that the sandbox is in use if neither a database nor an OIDC issuer is configured.
  const hasDefaults = !config.DATABASE_URL && !config.OIDC_ISSUER;
  return usesSandbox(config) || hasDefaults ? [...listed, { url }] : listed;
};

/** Builds the webhook destination policy from the configuration. */
export const webhookPolicy = (config: PolicyConfig): WebhookPolicy => ({
  allowPrivate: config.WEBHOOK_ALLOW_PRIVATE,
  allowedNetworks: config.WEBHOOK_ALLOWED_NETWORKS,
  receivers: receiversOf(config),
});

const isAllowedAddress = (address: string, { allowedNetworks = [] }: WebhookPolicy): boolean =>
  isPublicAddress(address) || isInNetworks(address, allowedNetworks);

/**
 * Checks a callback URL without connecting. Returns the reason for rejecting it, or undefined if it is
 * allowed.
 */
export const callbackProblem = (
  address: string,
  policy: WebhookPolicy,
  areas: SendOptions['areas'] = [],
): string | undefined => {
  if (!URL.canParse(address)) return 'expected an absolute URL';
  const url = new URL(address);
  if (url.username || url.password) return 'expected a URL without credentials';

  const receiver = connectionFor(policy.receivers ?? [], url);
  if (receiver?.areas && areas && !receiver.areas.some((area) => areas.includes(area)))
    return "not allowed: this is an area's webhook, which gets only that area's messages";
  if (policy.allowPrivate || receiver) return undefined;

  if (url.protocol !== 'https:')
    return 'expected an https URL; WEBHOOK_ALLOW_PRIVATE allows http for local tests';
  const name = url.hostname.replace(/^\[|\]$/g, '');
  // `localhost` and its subdomains are always loopback (RFC 6761, section 6.3). Other private host names can
  // be detected only by resolving them.
  const host = /(?:^|\.)localhost\.?$/.test(name) ? '127.0.0.1' : name;
  if (ipaddr.isValid(host) && !isAllowedAddress(host, policy))
    return `expected a public address${policy.allowedNetworks ? ', or one in the allowed networks' : ''}`;
  if (url.port === '0') return 'expected a port above 0';
  return undefined;
};

/** The signer used when WEBHOOK_SECRET is missing, as it may be in a process of the standby region. */
const missingSigner = {
  sign: (): never => {
    throw new Error('cannot sign the webhook: this process has no WEBHOOK_SECRET');
  },
};

/**
 * Returns one webhook signer for each of a receiver's own signing secrets.
 * @throws ConnectionError if a secret is missing or malformed
 */
export const signersOf = ({
  signingSecrets,
}: Pick<WebhookReceiver, 'signingSecrets'>): Webhook[] | undefined =>
  signingSecrets?.map(secretValue).map((secret) => {
    if (/^whsec_[A-Za-z0-9+/]{32,86}={0,2}$/.test(secret)) return new Webhook(secret);
    throw new ConnectionError('credentials', 'signingSecrets: expected whsec_ with 24 to 64 bytes in base64');
  });

/**
 * Circuit breaker settings: consecutive unanswered attempts before a receiver is paused, and the first and
 * longest pause.
 */
const silent = { attempts: 3, pauseMs: 10_000, longestPauseMs: 300_000 };

/** Max unresponsive receivers to track. */
const maxUnresponsive = 10_000;

/**
 * A circuit breaker for unresponsive webhook receivers. Each attempt to reach such a receiver takes the full
 * timeout, so its backlog would delay the same bank department's other receivers. After each pause, one
 * attempt probes whether the receiver has recovered.
 */
const openCircuitBreaker = (clock: () => Date) => {
  const receivers = new Map<string, { attempts: number; failedAt: number; until: number }>();
  return {
    /** Checks that an attempt is allowed. @throws Error while the receiver is paused */
    check: (origin: string, requestedAt?: Date | null): void => {
      const found = receivers.get(origin);
      if (!found || found.attempts < silent.attempts) return;
      if (requestedAt && requestedAt.getTime() > found.failedAt) return;

      const now = clock().getTime();
      if (now < found.until)
        throw new Error(
          `${origin} did not respond ${plainCount(found.attempts, 'time')} in a row; the next attempt is after ${new Date(found.until).toISOString()}`,
        );
      // Keep other deliveries paused while this delivery probes the receiver.
      found.until = now + silent.pauseMs;
    },
    answered: (origin: string): void => void receivers.delete(origin),
    silent: (origin: string): void => {
      const attempts = (receivers.get(origin)?.attempts ?? 0) + 1;
      const pauseMs = Math.min(silent.longestPauseMs, silent.pauseMs * 2 ** (attempts - silent.attempts));
      receivers.delete(origin);
      const [oldest] = receivers.keys();
      if (receivers.size >= maxUnresponsive && oldest !== undefined) receivers.delete(oldest);
      const failedAt = clock().getTime();
      receivers.set(origin, { attempts, failedAt, until: failedAt + pauseMs });
    },
  };
};

/**
 * Sends signed webhooks (Standard Webhooks: `webhook-id`, `webhook-timestamp`, `webhook-signature`).
 * Redirects are not followed. Any status but 2xx is a failure, and 410 is permanent. A failure's
 * `Retry-After` delays the next attempt.
 * @param timeoutMs for the whole attempt, from the DNS lookup to the response status
 */
export const openWebhooks = ({
  secret,
  timeoutMs = 20_000,
  clock,
  ...policy
}: WebhookPolicy & {
  /** The shared signing secret, for receivers that have none of their own. */
  secret: string | undefined;
  timeoutMs?: number;
  clock: () => Date;
}): { send: SendWebhook; close: () => Promise<void> } => {
  const { allowPrivate, receivers = [] } = policy;
  const sharedSigner = secret === undefined ? missingSigner : new Webhook(secret);
  const breaker = openCircuitBreaker(clock);
  const http = openHttpClients(receivers, {
    isAllowed: allowPrivate ? undefined : (address) => isAllowedAddress(address, policy),
  });
  return {
    send: async (url, { id, body }, { areas, requestedAt } = {}) => {
      const problem = callbackProblem(url, policy, areas);
      if (problem) throw new PermanentJobError(`webhook ${id}: ${problem}`);
      const address = new URL(url);
      const receiver = connectionFor(receivers, address);
      const signers = (receiver && signersOf(receiver)) ?? [sharedSigner];
      breaker.check(address.origin, requestedAt);
      const now = clock();
      const headers = {
        'content-type': 'application/json',
        'user-agent': 'lastro-webhooks',
        'webhook-id': id,
        'webhook-timestamp': String(Math.floor(now.getTime() / 1_000)),
        // One signature for each secret, so that a receiver can switch at any time during a rotation.
        'webhook-signature': signers.map((signer) => signer.sign(id, now, body)).join(' '),
      };
      const { status, headers: responseHeaders } = await http
        .send({ method: 'POST', url, headers, body, timeoutMs, maxBytes: 0 })
        .catch((error: unknown) => {
          breaker.silent(address.origin);
          if (!(error instanceof ConnectionError && error.kind === 'timeout')) throw error;
          const seconds = (receiver?.timeoutMs ?? timeoutMs) / 1_000;
          throw new Error(`webhook ${id}: no response within ${seconds} s`);
        });
      breaker.answered(address.origin);
      if (status === 410) throw new PermanentJobError(`webhook ${id}: the receiver answered 410 (gone)`);
      if (status >= 200 && status <= 299) return;

      const failure = `webhook ${id}: expected status 2xx, found ${status}`;
      const afterMs = retryAfterMs(responseHeaders['retry-after'], clock());
      throw afterMs === undefined ? new Error(failure) : new RetryLaterError(failure, afterMs);
    },
    close: http.close,
  };
};

export type DeliveredMessage = { id: string; orderKey: string; body: string; at: Date };
