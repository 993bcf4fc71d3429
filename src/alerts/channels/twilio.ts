import { z } from 'zod';
import type { Channel, ChannelDeps, Notice } from './channel.ts';
import { post } from './post.ts';
import { headline, paragraphs } from './wording.ts';

const settings = ['TWILIO_ACCOUNT_SID', 'TWILIO_AUTH_TOKEN', 'TWILIO_FROM'] as const;

/** A phone number in E.164 format. */
const phoneNumber = z.string().regex(/^\+[1-9]\d{7,14}$/, 'expected a number such as +5511912345678');

/** Creates a message or call through Twilio's form-encoded API (version 2010-04-01). */
const create = (
  { env, sendAlert }: ChannelDeps,
  resource: 'Messages' | 'Calls',
  fields: Readonly<Record<string, string>>,
): Promise<void> => {
  const [account = '', token = '', from = ''] = settings.map((name) => env[name]);
  const base = env['TWILIO_URL'] || 'https://api.twilio.com';
  const form = new URLSearchParams({ From: from, ...fields });
  const authorization = `Basic ${Buffer.from(`${account}:${token}`).toString('base64')}`;
  return post({ sendAlert }, `${base}/2010-04-01/Accounts/${account}/${resource}.json`, form, {
    authorization,
  });
};

/** Two segments of 67 characters. A word such as `Crítico` makes the whole message UCS-2. */
const smsLength = 2 * 67;

/** Beside a very long link, the title keeps this length and the message takes another segment. */
const minTitleLength = 70;

/** The title is short, because the link leads to the details. */
const smsText = (notice: Notice): string => {
  const link = `\n${notice.link}`;
  return headline(notice, Math.max(minTitleLength, smsLength - link.length)) + link;
};

export const sms: Channel = {
  target: phoneNumber,
  needs: () => settings,
  takes: ({ severity }, reason) => severity !== 'info' && reason !== 'ended',
  send: (deps, to, notice) => create(deps, 'Messages', { To: to, Body: smsText(notice) }),
};

const xmlText = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/** Makes a phone call that reads the alert aloud twice. */
export const phone: Channel = {
  target: phoneNumber,
  needs: () => settings,
  takes: ({ severity }, reason) => severity === 'critical' && reason !== 'ended',
  send: (deps, to, notice) => {
    const words = xmlText([headline(notice), ...paragraphs(notice).slice(0, 1)].join('. ').slice(0, 1_000));
    const twiml = `<Response><Say language="pt-BR" loop="2">${words}</Say></Response>`;
    return create(deps, 'Calls', { To: to, Twiml: twiml });
  },
};
