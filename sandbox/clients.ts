import { areas } from './areas.ts';

/** The OAuth scopes available to the applications of a bank department (area). */
export const areaScopes = [
  'orders:read',
  'orders:write',
  'orders:contacts',
  'quorum:decide',
  'reports:read',
  'reports:write',
  'consorcios:read',
  'models:read',
  'models:decide',
];

/** The OAuth scopes available to a bank department's staff: those of its applications, and more. */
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
  'privacy:read',
  'privacy:write',
  'admin',
];

export type SandboxClient = { id: string; areas: string[]; scopes: string[] };

/**
 * Returns the OAuth clients of one bank department (area). Departments stored by `lastro mandates apply` get
 * these clients too, although `sandboxClients` does not list them.
 */
export const clientsOfArea = (area: string): SandboxClient[] => [
  { id: `area-${area}`, areas: [area], scopes: areaScopes },
  { id: `staff-${area}`, areas: [area], scopes: staffScopes },
];

export const areaClient = (id: string): SandboxClient | undefined =>
  [...sandboxClients, ...clientsOfArea(/^(?:area|staff)-([\w.-]+)$/.exec(id)?.[1] ?? '?')].find(
    (one) => one.id === id,
  );

/**
 * Two OAuth clients per bank department (area), for its applications and for its staff, plus one for
 * bank-wide staff. The sandbox's secret is the password of each.
 */
export const sandboxClients: readonly SandboxClient[] = [
  ...areas.flatMap(({ area_id }) => clientsOfArea(area_id)),
  { id: 'staff-bank', areas: ['*'], scopes: staffScopes },
];
