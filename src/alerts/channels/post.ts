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
  const { host } = new URL(address);
  const response = await sendAlert({
    method: 'POST',
    url: address,
    headers: { 'content-type': form ? 'application/x-www-form-urlencoded' : 'application/json', ...headers },
    body: form ? String(body) : JSON.stringify(body),
    timeoutMs,
  }).catch((error: unknown) => {
    throw new Error(`no response from ${host}: ${messageOf(error)}`);
  });
  const text = Buffer.from(response.body).toString();
  if (response.status > 299)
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
  takes: always,
} satisfies Omit<Channel, 'send'>;

export const hookOf = ({ env }: Pick<ChannelDeps, 'env'>, setting: string): string => {
  const address = env[setting];
  if (address === undefined || !URL.canParse(address)) throw new Error(`expected a URL in ${setting}`);
  return address;
};
