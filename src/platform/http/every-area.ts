/** Whether a principal has all areas (`*`). It is apart from `auth.ts`, so that lake commands load no token library. */
export const isForEveryArea = ({ areas }: { readonly areas: ReadonlySet<string> }): boolean => areas.has('*');
