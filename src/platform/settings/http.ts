import { z } from 'zod';
import { isNetwork, type Topic, url } from '../setting-schemas.ts';

export const httpTopic = {
  title: 'HTTP API',
  settings: {
    PUBLIC_URL: {
      about:
        'URL at which clients reach the API, used for links in e-mails and webhooks: `https://desk.example`. Default: the listening address.',
      schema: url('http', 'https')
        .transform((text) => text.replace(/\/+$/, ''))
        .optional(),
    },
    MAX_BODY_BYTES: {
      about:
        'Max size of a request body. Bodies over 16 KiB are handled one at a time per client. `POST /v1/quorum/decisions` has its own limit of 16 MiB.',
      schema: z.coerce.number().int().min(16_384).max(16_777_216).default(1_048_576),
    },
    RATE_LIMIT_PER_MINUTE: {
      about: 'Max requests per minute for one API client or one portal user.',
      schema: z.coerce.number().int().min(1).default(6_000),
    },
    RATE_LIMIT_ADDRESS_PER_MINUTE: {
      about:
        'Max requests per minute from one address to routes that need no token: pages, signed links, public keys. An IPv6 /64 network counts as one address.',
      schema: z.coerce.number().int().min(1).default(6_000),
    },
    RATE_LIMIT_REFUSED_PER_MINUTE: {
      about:
        'Max rejected tokens per minute from one address. Once it is reached, only tokens that were already verified are accepted from that address.',
      schema: z.coerce.number().int().min(1).default(600),
    },
    LASTRO_TRUSTED_PROXIES: {
      about:
        'Comma-separated addresses and networks of reverse proxies: `10.0.0.0/8`. The client is the last address in `X-Forwarded-For` that is not one of them. If unset, the header is ignored and all clients behind a proxy share its address.',
      schema: z
        .string()
        .transform((text) => text.split(',').map((part) => part.trim()))
        .refine((parts) => parts.every(isNetwork), 'expected addresses or networks, separated by commas')
        .optional(),
    },
  },
} as const satisfies Topic;
