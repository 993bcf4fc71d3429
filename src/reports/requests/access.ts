import type { FastifyRequest } from 'fastify';
import { forScope, hasScope, type Principal, requireScope } from '../../platform/http/auth.ts';
import { principalOf } from '../../platform/http/routes.ts';
import { queryKind } from '../report.ts';

export type ReportScope = 'reports:read' | 'reports:write';

/** Route options that also admit a token with `lake:read`, which covers the kind `query` and no other. */
export const orLakeReader = { orAccess: 'lake:read' } as const;

const narrowed = (request: FastifyRequest, scope: ReportScope | 'lake:read'): Principal =>
  forScope(request.wholePrincipal ?? principalOf(request), scope);

/**
 * Returns the caller with the areas in which they hold the scope that a kind of report needs.
 * @throws Problem `forbidden`
 */
export const principalFor = (request: FastifyRequest, scope: ReportScope, kind: unknown): Principal => {
  const needed = kind === queryKind ? 'lake:read' : scope;
  const principal = narrowed(request, needed);
  requireScope(principal, needed);
  return principal;
};

/** Returns the only kind of report that the caller may use, or undefined if they have the route's own scope. */
export const onlyKindOf = (request: FastifyRequest, scope: ReportScope): string | undefined =>
  hasScope(narrowed(request, scope), scope) ? undefined : queryKind;
