import type { z } from 'zod';
import type { HttpClient } from '../../platform/connections/http-client.ts';
import type { ServiceNow } from '../../platform/jobs/incidents.ts';
import type { SendMail } from '../../platform/messaging/mail.ts';
import type { SendWebhook, WebhookPolicy } from '../../platform/messaging/webhooks.ts';
import type { Alert, Message } from '../contract.ts';

/** A notification with the current state of its alerts. */
export type Notice = Pick<Message, 'id' | 'receiver' | 'group' | 'reason' | 'at'> & {
  readonly begun: readonly Alert[];
  readonly ended: readonly Alert[];
  /** URL of the page for acknowledging the alerts. */
  readonly link: string;
};

export type ChannelDeps = {
  readonly env: NodeJS.ProcessEnv;
  readonly sendMail?: SendMail | undefined;
  readonly sendWebhook: SendWebhook;
  readonly sendAlert: HttpClient['send'];
  readonly serviceNow?: ServiceNow | undefined;
};

/** A notification channel, such as e-mail or Slack. */
export type Channel = {
  /**
   * Schema of the destination, such as an e-mail address, that follows the channel's name in the alert
   * routing file.
   */
  readonly target: z.ZodType<string>;
  /** Returns the environment variables that the channel requires. */
  readonly needs: (target: string, env: NodeJS.ProcessEnv) => readonly string[];
  /**
   * For channels that post to a URL from an environment variable: returns why the URL cannot be used, or
   * undefined if it can.
   */
  readonly problem?: (url: string, policy: WebhookPolicy) => string | undefined;
  /**
   * Whether the channel carries this kind of notification. For example, a resolved alert causes no phone
   * call.
   */
  readonly takes: (alert: Pick<Alert, 'severity'>, reason: Message['reason']) => boolean;
  /**
   * Sends a notification.
   * @throws Error if the provider did not accept it; it is then retried with the same id
   */
  readonly send: (deps: ChannelDeps, target: string, notice: Notice) => Promise<void>;
};

export const always = (): boolean => true;
