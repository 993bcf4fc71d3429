import { z } from 'zod';
import { count, flag, type Topic, url } from '../setting-schemas.ts';

export const identityTopic = {
  title: 'Identity',
  settings: {
    OIDC_ISSUER: {
      about: 'Issuer of bearer tokens. Default: the sandbox, if no real system is configured.',
      schema: url('http', 'https').optional(),
    },
    OIDC_AUDIENCE: { about: 'Audience that tokens must carry.', schema: z.string().default('lastro') },
    OIDC_JWKS_URL: {
      about: "URL of the issuer's public keys, to bypass its discovery document.",
      schema: url('http', 'https').optional(),
    },
    OIDC_IDENTITY_FILE: {
      about:
        'Path or text of a YAML file that maps roles and groups to scopes and areas, and lists further issuers. See `docs/operations/identity.md`.',
      schema: z.string().optional(),
    },
    OIDC_FILTERS_SCOPES: {
      about:
        "Declares that the issuer gives each person only the scopes that they may have. Most issuers do not. Without this or mapped roles, a person's token grants nothing.",
      schema: flag.default(false),
    },
    PORTAL_CLIENT_ID: {
      about:
        "The portal's client id at the issuer. It uses the authorization code flow with PKCE and the redirect path `/session/callback`.",
      schema: z.string().min(1).default('portal'),
    },
    PORTAL_CLIENT_SECRET: {
      about: 'Secret of that client, if it is confidential.',
      schema: z.string().min(1).optional(),
      secret: true,
    },
    PORTAL_SESSION_HOURS: {
      about: 'Max lifetime of a portal session, in hours.',
      schema: count(1, 24).default(12),
    },
    PORTAL_SCOPE: {
      about: 'Space-separated scopes that the portal requests from the issuer.',
      schema: z
        .string()
        .min(1)
        .default(
          'openid profile orders:read orders:write orders:review quorum:decide reports:read reports:write reports:unmasked consorcios:read models:read models:decide models:write lake:read ops:read ops:write admin',
        ),
    },
    PORTAL_CONNECT: {
      about:
        "Comma-separated origins, besides the issuer's, that portal pages may connect to. Needed if the token endpoint is on another host.",
      schema: z
        .string()
        .regex(
          /^https?:\/\/[\w.:[\]-]+(,https?:\/\/[\w.:[\]-]+)*$/,
          'expected origins such as https://login.bank.example',
        )
        .transform((text) => text.split(','))
        .optional(),
    },
  },
} as const satisfies Topic;
