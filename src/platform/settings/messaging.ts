import { z } from 'zod';
import { count, flag, type Topic, url } from '../setting-schemas.ts';

export const defaultSender = 'Lastro <lastro@localhost>';

const address = '[^\\s<>@"]+@[^\\s<>@"]+';

/** The forms that nodemailer accepts. It would refuse any other only when a message is sent. */
const sender = new RegExp(`^(?:${address}|(?:"[^"]*" *|[^<>@"]*)<${address}>)$`);

export const messagingTopic = {
  title: 'Messages and e-mail',
  settings: {
    MESSAGES_SQS_URL: { about: 'SQS queue for result messages.', schema: url('http', 'https').optional() },
    WEBHOOK_ALLOW_PRIVATE: {
      about: 'Allows webhooks to loopback and private addresses over http. For development only.',
      schema: flag.default(false),
    },
    SMTP_URL: {
      about:
        'Mail server: `smtps://user:password@host`, or `smtp://host:587`, which must offer STARTTLS unless it is local. Default: the sandbox, which stores the mail; without the sandbox, no e-mail is sent.',
      schema: url('smtp', 'smtps').optional(),
      secret: true,
    },
    SMTP_CONNECTIONS: {
      about:
        'Maximum connections of one process to the mail server. Microsoft 365 allows three for all processes together.',
      schema: count(1, 32).default(4),
    },
    MAIL_FROM: {
      about: 'Sender of e-mails: `Lastro <lastro@bank.example>`.',
      schema: z
        .string()
        .regex(sender, 'expected an address, or `Name <address>`; put a name with `@` in double quotes')
        .default(defaultSender),
    },
  },
} as const satisfies Topic;
