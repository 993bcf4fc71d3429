import { StringDecoder } from 'node:string_decoder';

/** PostgreSQL silently truncates names to this many bytes (NAMEDATALEN). */
export const maxNameBytes = 63;

/** The database name under which `lastro sandbox sqlserver` serves every script. */
export const scriptDatabase = 'sandbox_sqlserver';

/** The only column with which the stand-in serves a view that it cannot evaluate. */
export const placeholderColumn = 'unknown';

/** With `keepCase`, names keep the source's spelling, and queries must quote them. */
export type Naming = { readonly keepCase?: boolean | undefined };

/**
 * Converts a source name to one that needs no quoting: lower case, with `_` replacing anything but letters
 * and digits. `FundoComum` → `fundocomum`, `Percentual Mensal` → `percentual_mensal`.
 */
export const targetName = (name: string, { keepCase }: Naming = {}): string => {
  // In a plan, a dot separates the schema from the name.
  if (keepCase) return name.replaceAll('.', '_');

  const plain = name
    .normalize('NFC')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, '_')
    .replace(/^_+|_+$/g, '');
  return /^\p{L}/u.test(plain) ? plain : `_${plain}`;
};

/** `targetName` as PostgreSQL stores it: cut to its limit, never inside a character. */
export const storedName = (name: string, naming?: Naming): string =>
  new StringDecoder().write(Buffer.from(targetName(name, naming)).subarray(0, maxNameBytes));

/** An object's name in a file name. Accents are removed, because file systems and archives encode them differently. */
export const fileName = (name: string): string => storedName(name).normalize('NFD').replace(/\W/g, '');

/**
 * Returns an object's qualified target name. Objects of `dbo` go into the schema named after the plan; those
 * of another schema, such as `Vendas`, go into `<plan>_vendas`.
 */
export const targetPath = (
  { schema: plan, keepCase }: Naming & { readonly schema: string },
  { schema, name }: { readonly schema: string; readonly name: string },
): string => `${schema === 'dbo' ? plan : `${plan}_${targetName(schema)}`}.${targetName(name, { keepCase })}`;

/**
 * Quotes a PostgreSQL identifier. Names are always quoted, so that reserved words (`order`, `user`) work too.
 */
export const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** `schema.table`, quoted part by part. */
export const quotedPath = (path: string): string => path.split('.').map(quoted).join('.');

/** Quotes a T-SQL identifier in brackets. */
export const bracketed = (name: string): string => `[${name.replaceAll(']', ']]')}]`;

/** Quotes a qualified name such as `dbo.Parcela` for T-SQL. The schema ends at the first dot. */
export const bracketedPath = (path: string): string => {
  const dot = path.indexOf('.');
  return `${bracketed(path.slice(0, dot))}.${bracketed(path.slice(dot + 1))}`;
};
