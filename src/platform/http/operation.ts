import type { Scope } from './auth.ts';
import type { Access } from './server.ts';

/**
 * Returns a builder of route options (access and schema) for routes under one OpenAPI tag. Set
 * `serialPerClient` for large responses, so that each client's requests run one at a time.
 */
export const operationsOf =
  (tag: string) =>
  <const Schema extends object>(
    access: Access,
    schema: Schema,
    options: { orAccess?: Scope; serialPerClient?: boolean; lanes?: number; parsesInThread?: boolean } = {},
  ) => ({
    config: { access, ...options },
    schema: { tags: [tag], ...schema },
  });
