import { z } from 'zod';
import { type Config, settings } from '../config.ts';
import { type Preset, type PresetName, presets } from '../identity/presets.ts';
import { url } from '../setting-schemas.ts';
import { readYamlSetting } from '../yaml-file.ts';
import { scopes, type TrustedIssuer } from './auth.ts';
import type { IssuerClient } from './session/issuer.ts';

const oneOrMore = z.preprocess(
  (value) => (typeof value === 'string' ? [value] : value),
  z.array(z.string().min(1)).min(1),
);

const mappings = z
  .record(
    z.string(),
    z
      .strictObject({
        scopes: z.array(z.enum(scopes)).min(1).optional(),
        areas: z.array(z.string().regex(/^\S+$/, 'expected an area id, or "*"')).min(1).optional(),
      })
      .refine((mapping) => mapping.scopes ?? mapping.areas, 'expected scopes, areas or both'),
  )
  .transform((record) => new Map(Object.entries(record)));

const entrySchema = z.strictObject({
  issuer: url('http', 'https').optional(),
  name: z
    .string()
    .regex(/^[a-z][a-z0-9-]*$/, 'expected lower-case letters, digits and hyphens')
    .optional(),
  preset: z.enum(Object.keys(presets) as [PresetName, ...PresetName[]]).default('generic'),
  audience: oneOrMore.optional(),
  jwksUrl: url('http', 'https').optional(),
  claims: z
    .partialRecord(z.enum(['subject', 'client', 'scopes', 'roles', 'areas', 'clients', 'names']), oneOrMore)
    .optional(),
  tokenScopes: z.enum(['none', 'systems', 'all']).optional(),
  scopePrefix: z.string().optional(),
  signInParameters: z.record(z.string(), z.string()).optional(),
  roles: mappings.optional(),
  clients: mappings.optional(),
});

const fileSchema = (main: string) =>
  z.strictObject({ issuers: z.array(entrySchema).min(1) }).superRefine(({ issuers }, context) => {
    for (const [index, { issuer = main, name }] of issuers.entries()) {
      const refuse = (message: string): void =>
        context.addIssue({ code: 'custom', path: ['issuers', index], message });
      const earlier = issuers.slice(0, index);
      if (earlier.some((other) => (other.issuer ?? main) === issuer)) refuse(`${issuer} is listed twice`);
      else if (issuer !== main && name === undefined)
        refuse(`${issuer} is not OIDC_ISSUER (${main}), so it needs a name`);
      else if (issuer === main && name !== undefined) refuse('the entry of OIDC_ISSUER takes no name');
      else if (name !== undefined && earlier.some((other) => other.name === name))
        refuse(`the name ${name} is used twice`);
    }
  });

/** The trusted issuers, with the main one first, and the portal's client at the main issuer. */
export type Identity = {
  readonly issuers: readonly [TrustedIssuer, ...TrustedIssuer[]];
  readonly portal: IssuerClient;
};

/**
 * Combines the OIDC_ settings with the identity file. `main` is OIDC_ISSUER, or the sandbox's issuer.
 * @throws ExpectedError if the file cannot be read or is not valid
 */
export const readIdentity = (config: Config, main: string): Identity => {
  const { OIDC_IDENTITY_FILE: value, OIDC_AUDIENCE, OIDC_FILTERS_SCOPES, PORTAL_SCOPE } = config;
  const entries =
    value === undefined
      ? []
      : readYamlSetting(
          { setting: 'OIDC_IDENTITY_FILE', value, docs: 'docs/operations/identity.md' },
          fileSchema(main),
        ).issuers;
  const own = entries.find(({ issuer = main }) => issuer === main);
  const first: TrustedIssuer = {
    ...own,
    issuer: main,
    audience: own?.audience ?? OIDC_AUDIENCE,
    jwksUrl: own?.jwksUrl ?? config.OIDC_JWKS_URL,
    tokenScopes: own?.tokenScopes ?? (OIDC_FILTERS_SCOPES ? 'all' : own ? 'systems' : 'api'),
    portalClientId: config.PORTAL_CLIENT_ID,
  };
  const others = entries
    .filter((entry) => entry !== own)
    .map(({ issuer = main, audience = [OIDC_AUDIENCE], tokenScopes = 'systems' as const, ...entry }) => ({
      ...entry,
      issuer,
      audience,
      tokenScopes,
    }));
  // If rights come from roles, the portal need not request Lastro's scopes, and issuers refuse scopes that
  // they do not know.
  const usesRoles = own !== undefined && first.tokenScopes !== 'all';
  const isDefaultScope = PORTAL_SCOPE === settings.PORTAL_SCOPE.schema.parse(undefined);
  const [audience = OIDC_AUDIENCE] = [first.audience].flat();
  const { roleScopes = [] }: Preset = presets[own?.preset ?? 'generic'];

  return {
    issuers: [first, ...others],
    portal: {
      issuer: main,
      clientId: config.PORTAL_CLIENT_ID,
      clientSecret: config.PORTAL_CLIENT_SECRET,
      scope: usesRoles && isDefaultScope ? ['openid profile email', ...roleScopes].join(' ') : PORTAL_SCOPE,
      preset: own?.preset,
      // Without an audience, Auth0 issues an opaque token.
      parameters: { ...(own?.preset === 'auth0' ? { audience } : {}), ...own?.signInParameters },
    },
  };
};
