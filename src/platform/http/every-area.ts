/**
 * Whether a principal has access to all bank departments (areas), written as `*`. This is separate from
 * `auth.ts`, so that the data lake's CLI commands load no JWT library.
 */
export const isForEveryArea = ({ areas }: { readonly areas: ReadonlySet<string> }): boolean => areas.has('*');
