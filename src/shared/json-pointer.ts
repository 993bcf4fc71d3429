const escaped = (name: string): string => name.replaceAll('~', '~0').replaceAll('/', '~1');

/** Formats a path as a JSON pointer (RFC 6901). The whole document is ''. */
export const jsonPointer = (path: readonly PropertyKey[]): string =>
  path.map((step) => `/${escaped(String(step))}`).join('');

/** Returns the value at a path in a JSON value, or undefined if there is none. */
export const valueAt = (value: unknown, path: readonly PropertyKey[]): unknown =>
  path.reduce<unknown>(
    (inner, step) =>
      typeof inner === 'object' && inner !== null ? (inner as Record<PropertyKey, unknown>)[step] : undefined,
    value,
  );

/**
 * Maximum length of a member name in an error's JSON pointer. A longer name, repeated in many violations,
 * would turn one request into a huge response.
 */
const longestName = 128;

/**
 * A JSON pointer for a message. Long names are truncated, and a lone surrogate becomes U+FFFD so that the message is
 * valid Unicode.
 */
export const formatPointer = (path: readonly PropertyKey[]): string =>
  jsonPointer(
    path.map((step) => {
      const name = String(step);
      return (name.length > longestName ? `${name.slice(0, longestName)}…` : name).toWellFormed();
    }),
  );
