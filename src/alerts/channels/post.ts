import { z } from 'zod';
import { messageOf } from '../../shared/errors.ts';
import { maskText } from '../../shared/mask.ts';
import { always, type Channel, type ChannelDeps } from './channel.ts';

const timeoutMs = 10_000;

/**
 * Posts to a provider's API. Webhook URLs are secrets, so errors name only the host.
 * @throws Error for any response other than 2xx
 */
export const post = async (
  { sendAlert }: Pick<ChannelDeps, 'sendAlert'>,
  address: string,
  body: object | URLSearchParams,
  headers: Readonly<Record<string, string>> = {},
): Promise<void> => {
  const form = body instanceof URLSearchParams;
  const { host, pathname, search } = new URL(address);
  const response = await sendAlert({
    method: 'POST',
    url: address,
    headers: { 'content-type': form ? 'application/x-www-form-urlencoded' : 'application/json', ...headers },
    body: form ? String(body) : JSON.stringify(body),
    timeoutMs,
  }).catch((error: unknown) => {
    throw new Error(`no response from ${host}: ${messageOf(error)}`);
  });
  if (response.status <= 299) return;
  // A proxy's error page may repeat the secret URL with different percent-encoding, so mask each long segment
  // separately.
  const secrets = `${pathname}${search}`.replace(/%[0-9a-f]{2}/gi, '/').match(/[\w-]{8,}/g) ?? [];
  const text = secrets.reduce(
    (rest, each) => rest.replaceAll(each, '***'),
    Buffer.from(response.body).toString(),
  );
  throw new Error(`${host} returned ${response.status}: ${maskText(text.slice(0, 200))}`);
};

/**
 * The common part of channels that post to a webhook. Anyone who knows its URL can post to it, so routes files name the
 * environment variable that holds it.
 */
export const webhookChannel = {
  target: z
    .string()
    .regex(/^[A-Z][A-Z0-9_]+$/, 'expected the name of the environment variable that contains the URL'),
  needs: (setting: string) => [setting],
  problem: (url: string) => (/^https?:$/.test(URL.parse(url)?.protocol ?? '') ? undefined : 'expected a URL'),
  takes: always,
} satisfies Omit<Channel, 'send'>;

export const hookOf = ({ env }: Pick<ChannelDeps, 'env'>, setting: string): string => {
  const address = env[setting];
  if (address === undefined || !URL.canParse(address)) throw new Error(`expected a URL in ${setting}`);
  return address;
};
