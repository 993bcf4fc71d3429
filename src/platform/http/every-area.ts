/**
 * Whether a principal has access to all areas (`*`). This is separate from `auth.ts`, so that lake commands
 * load no token library.
 */
export const isForEveryArea = ({ areas }: { readonly areas: ReadonlySet<string> }): boolean => areas.has('*');
