import type { Channel } from './channel.ts';
import { email } from './email.ts';
import { servicenow } from './servicenow.ts';
import { slack } from './slack.ts';
import { teams } from './teams.ts';
import { phone, sms } from './twilio.ts';
import { webhook } from './webhook.ts';

/** Every notification channel, keyed by the name that the alert routing file uses for it. */
export const channels = { email, slack, teams, sms, phone, servicenow, webhook } satisfies Record<
  string,
  Channel
>;

export type ChannelName = keyof typeof channels;
