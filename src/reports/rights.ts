import { isLimitedToCustomers, type Principal } from '../platform/http/auth.ts';
import { Problem } from '../platform/http/problem.ts';
import { type Withdrawal, withoutWithdrawn } from '../platform/http/withdrawals.ts';
import { documentSpellings } from '../shared/written/document.ts';
import type { ReportRequest, ReportViewer } from './contract.ts';
import { findKind } from './kinds/kinds.ts';
import { queryKind } from './report.ts';

/**
 * Returns what a token's bearer may see. A token with areas sees those areas; one with only clients sees
 * those clients in any area; one with neither sees nothing.
 */
export const viewerOf = (
  { areas, clients, scopes }: Pick<Principal, 'areas' | 'clients' | 'scopes'>,
  unmasked: boolean,
): ReportViewer => ({
  areas:
    areas.has('*') || (areas.size === 0 && isLimitedToCustomers({ clients })) ? 'all' : [...areas].sort(),
  clients: isLimitedToCustomers({ clients }) ? [...clients].sort() : 'all',
  unmasked: unmasked && (scopes.has('reports:unmasked') || scopes.has('admin')),
  scopes: [...scopes].sort(),
});

/**
 * Returns a report requester's access rights without those that have been withdrawn. The second argument is
 * the OAuth client and subject of the requester's token.
 */
export const withoutWithdrawnRights = (
  { areas, clients, scopes, unmasked }: ReportViewer,
  { clientId, subject }: Pick<Principal, 'clientId' | 'subject'>,
  withdrawals: readonly Withdrawal[],
): ReportViewer => {
  const principal = {
    clientId,
    subject,
    scopes: new Set(scopes),
    areas: new Set(areas === 'all' ? ['*'] : areas),
    clients: new Set(clients === 'all' ? [] : clients),
  };
  return viewerOf(withoutWithdrawn(principal, withdrawals), unmasked);
};

const includes = (held: readonly string[] | 'all', needed: readonly string[] | 'all'): boolean =>
  held === 'all' || (needed !== 'all' && needed.every((value) => held.includes(value)));

/**
 * Whether a holder of the rights `held` may have a file that was generated with the rights `used`. The file contains
 * rows of every area and client of `used`, unmasked if `used` allows that.
 */
export const mayAccessFile = (held: ReportViewer, used: ReportViewer): boolean =>
  includes(held.areas, used.areas) &&
  includes(held.clients, used.clients) &&
  (held.unmasked || !used.unmasked);

/**
 * Returns the reason why this viewer may not have this report, or null if they may. Rows are always filtered
 * by `orderConditions`; this check gives an early error instead of an empty report.
 */
export const authorize = (request: ReportRequest, viewer: ReportViewer): string | null => {
  if (request.kind === queryKind) {
    const mayQuery =
      viewer.clients === 'all' && viewer.scopes.some((scope) => ['lake:read', 'admin'].includes(scope));
    return mayQuery ? null : 'a query needs the scope lake:read, on a token without the claim clients';
  }

  const kind = findKind(request.kind);
  if (!kind) return `unknown report kind: ${request.kind}`;
  if (kind.audience === 'area' && viewer.clients !== 'all') {
    return `${kind.name} is available only to the bank's areas; clients can request client-orders`;
  }
  const { areaId } = request.parameters;
  if (areaId !== undefined && viewer.areas !== 'all' && !viewer.areas.includes(areaId)) {
    return `no access to area ${areaId}`;
  }
  const { clientId } = request.parameters;
  if (clientId !== undefined && !documentSpellings(clientId).some((id) => includes(viewer.clients, [id]))) {
    return "no access to this client's orders";
  }
  return null;
};

/**
 * Returns the rights with which a principal requests or downloads a report.
 * @throws Problem `forbidden` if they do not cover the request, or unmasked data is requested without the
 * scope
 */
export const rightsFor = (principal: Principal, request: ReportRequest, unmasked: boolean): ReportViewer => {
  const viewer = viewerOf(principal, unmasked);
  if (unmasked && !viewer.unmasked)
    throw new Problem('forbidden', 'Unmasked data requires the scope reports:unmasked.');
  if (viewer.areas.length === 0 && request.kind !== queryKind)
    throw new Problem('forbidden', 'The token does not grant access to any area or client.');
  const denied = authorize(request, viewer);
  if (denied !== null) throw new Problem('forbidden', `The token does not allow this report: ${denied}.`);
  return viewer;
};
