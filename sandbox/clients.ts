import { areas } from './areas.ts';

/** The scopes available to an area's systems. */
export const areaScopes = [
  'orders:read',
  'orders:write',
  'quorum:decide',
  'reports:read',
  'reports:write',
  'consorcios:read',
  'models:read',
  'models:decide',
];

/** The scopes available to an area's staff, which include those of its systems. */
export const staffScopes = [
  ...areaScopes,
  'orders:review',
  'mandates:read',
  'mandates:write',
  'mandates:approve',
  'reports:unmasked',
  'lake:read',
  'models:write',
  'ops:read',
  'ops:write',
  'audit:read',
  'admin',
];

export type SandboxClient = { id: string; secret: string; areas: string[]; scopes: string[] };

/**
 * Returns the OAuth clients of one area. Areas defined in stored mandates get these clients too, although
 * `sandboxClients` does not list them.
 */
export const clientsOfArea = (area: string): SandboxClient[] => [
  { id: `area-${area}`, secret: `sandbox-area-${area}`, areas: [area], scopes: areaScopes },
  { id: `staff-${area}`, secret: `sandbox-staff-${area}`, areas: [area], scopes: staffScopes },
];

export const areaClient = (id: string): SandboxClient | undefined =>
  [...sandboxClients, ...clientsOfArea(/^(?:area|staff)-([\w.-]+)$/.exec(id)?.[1] ?? '?')].find(
    (one) => one.id === id,
  );

/**
 * One OAuth client for each area's systems, one for its staff, and one for bank-wide staff. The secrets are
 * public, because the sandbox listens only on loopback.
 */
export const sandboxClients: readonly SandboxClient[] = [
  ...areas.flatMap(({ area_id }) => clientsOfArea(area_id)),
  { id: 'staff-bank', secret: 'sandbox-staff-bank', areas: ['*'], scopes: staffScopes },
];
