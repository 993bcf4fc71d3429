import type { Config } from '../../platform/config.ts';
import { networkCause } from '../../platform/connections/errors.ts';
import type { TrustedIssuer } from '../../platform/http/auth.ts';
import { type Identity, readIdentity } from '../../platform/http/identity-file.ts';
import { openIssuerClient } from '../../platform/http/session/issuer.ts';
import { discoverIssuer } from '../../platform/identity/issuer-keys.ts';
import { publicUrl } from '../../platform/public-url.ts';
import { messageOf } from '../../shared/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type Checks, type Finding, fail, ok, warn } from './finding.ts';

const docs = 'See docs/operations/identity.md.';
const timeoutMs = 5_000;

/**
 * Hosts of the identity providers whose tokens get no rights unless the identity file selects that provider's
 * `preset`.
 */
const presetHosts = [
  ['entra', /^(login\.microsoftonline\.com|sts\.windows\.net)$|\.ciamlogin\.com$/],
  ['okta', /\.okta(preview|-emea)?\.com$/],
  ['cognito', /^cognito-idp\..*\.amazonaws\.com$/],
] as const;

/**
 * Returns a failure if the issuer is a well-known identity provider and the identity file does not select its
 * `preset`.
 */
export const missingPreset = ({ issuer, preset = 'generic', claims }: TrustedIssuer): Finding | undefined => {
  const [needed] = presetHosts.find(([, host]) => host.test(new URL(issuer).hostname)) ?? [];
  if (needed === undefined || preset !== 'generic' || claims) return undefined;
  return fail(
    `tokens of ${issuer} get no rights without a preset`,
    `Set "preset: ${needed}" in OIDC_IDENTITY_FILE. ${docs}`,
  );
};

const reasonOf = (error: unknown): string => {
  const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
  return networkCause(cause)?.replace('tls.ca', 'NODE_EXTRA_CA_CERTS') ?? messageOf(cause);
};

const checkIssuer = async (trusted: TrustedIssuer): Promise<Finding> => {
  const { issuer } = trusted;
  try {
    const found = trusted.jwksUrl ? { jwksUrl: trusted.jwksUrl, issuer } : await discoverIssuer(issuer);
    if (found.issuer !== issuer)
      return fail(
        `${issuer} reports its issuer as ${found.issuer}`,
        `Tokens carry that name in "iss": use exactly that URL. ${docs}`,
      );
    const response = await fetch(found.jwksUrl, { signal: AbortSignal.timeout(timeoutMs) });
    const { keys }: { keys?: unknown } = { ...((await response.json().catch(() => ({}))) as object) };
    if (!Array.isArray(keys) || keys.length === 0)
      throw new Error(`${found.jwksUrl} has no keys (status ${response.status})`);
    return missingPreset(trusted) ?? ok(`${issuer} publishes ${plainCount(keys.length, 'key')}`);
  } catch (error) {
    return fail(`${issuer}: ${reasonOf(error)}`, `No token of this issuer is accepted. ${docs}`);
  }
};

/**
 * Checks the portal's client by starting a sign-in with `prompt=none`, which yields `login_required` if the
 * client is set up correctly (OpenID Connect Core 3.1.2.6).
 */
const checkPortalClient = async ({ portal }: Identity, callback: string): Promise<Finding> => {
  const client = openIssuerClient({ ...portal, parameters: { ...portal.parameters, prompt: 'none' } });
  const { url } = await client.start(callback);
  const response = await fetch(url, { redirect: 'manual', signal: AbortSignal.timeout(timeoutMs) });
  await response.body?.cancel();
  const answer = new URL(response.headers.get('location') ?? '?', url).searchParams;
  const error = answer.get('error');
  const advice = `Check the client ${portal.clientId}, its redirect URI ${callback} (from PUBLIC_URL) and PORTAL_SCOPE. ${docs}`;
  if (response.status >= 400)
    return fail(`the issuer rejects the portal's client or redirect URI (status ${response.status})`, advice);
  if (error === null) return ok(`the issuer shows a page for ${portal.clientId}; sign in once to confirm`);
  if (['login_required', 'interaction_required'].includes(error))
    return ok(`the issuer accepts the client ${portal.clientId} and its scopes`);
  return fail(`the issuer returns ${error}: ${answer.get('error_description') ?? 'no description'}`, advice);
};

/**
 * Returns a failure if, with these settings, people can sign in at the issuer but get a token that Lastro
 * refuses.
 */
export const portalTokenFault = ({ issuers: [main], portal }: Identity): Finding | undefined => {
  if (!main.roles?.size) return undefined;
  const refused = "the portal's access tokens would be refused";
  // Cognito puts an `aud` claim in its access tokens only if the sign-in request has a `resource` parameter.
  if (
    main.preset === 'cognito' &&
    !portal.parameters?.resource &&
    ![main.audience].flat().includes(portal.clientId)
  )
    return fail(
      refused,
      `Add the portal's client id, ${portal.clientId}, to "audience" in the identity file. ${docs}`,
    );
  // If only these standard scopes are requested, Entra ID issues a token for Microsoft Graph instead of for
  // Lastro.
  if (main.preset === 'entra' && /^(\s*(openid|profile|email|offline_access))*\s*$/.test(portal.scope))
    return fail(refused, `Add the API's scope, api://APP_ID/.default, to PORTAL_SCOPE. ${docs}`);
  return undefined;
};

const checkPortalRights = async ({ issuers: [main] }: Identity): Promise<Finding> => {
  if (main.tokenScopes === 'all') return ok('from scopes; the issuer is declared to filter them by person');
  if (main.roles?.size) return ok(`from ${plainCount(main.roles.size, 'mapped role')}`);
  const { claims } = await discoverIssuer(main.issuer).catch(() => ({ claims: [] as unknown[] }));
  if (claims.includes('scopes_filtered')) return ok('from scopes, which the issuer filters by person');
  const advice = `Map roles in OIDC_IDENTITY_FILE, or set OIDC_FILTERS_SCOPES if the issuer filters scopes by person. ${docs}`;
  // An issuer listed in the identity file without roles may be deliberate, for an API-only installation, so
  // it gets only a warning.
  return (main.tokenScopes === 'api' ? fail : warn)('people who sign in at the portal get no rights', advice);
};

/**
 * Returns the `lastro doctor` checks of an external OIDC issuer, the identity file (OIDC_IDENTITY_FILE) and
 * the portal's OIDC client.
 */
export const identityChecks = (config: Config, issuer: string): Checks => {
  let identity: Identity;
  try {
    identity = readIdentity(config, issuer);
  } catch (error) {
    return { issuer: () => fail(messageOf(error), 'Lastro does not start until this is corrected.') };
  }
  const portalOf = (finding: Finding): Finding =>
    // If no roles are mapped, nobody can use the portal, so a missing OIDC client for it is only a warning.
    finding.status === 'fail' && identity.issuers[0].tokenScopes === 'systems' && !identity.issuers[0].roles
      ? { ...finding, status: 'warn' }
      : finding;
  return {
    ...Object.fromEntries(
      identity.issuers.map((each) => [each.name ? `issuer ${each.name}` : 'issuer', () => checkIssuer(each)]),
    ),
    'portal client': () =>
      checkPortalClient(identity, `${publicUrl(config)}/session/callback`)
        .catch((error: unknown) => fail(reasonOf(error), `Nobody can sign in at the portal. ${docs}`))
        .then(portalOf),
    'portal rights': () => portalTokenFault(identity) ?? checkPortalRights(identity),
  };
};
