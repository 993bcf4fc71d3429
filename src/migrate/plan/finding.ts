/**
 * An obstacle between a source and PostgreSQL. `refused`: the migration cannot finish until it is resolved. `loses`: values
 * change, and someone must accept that. `differs`: values are kept, but the target behaves differently.
 */
export type Finding = {
  /**
   * The finding's id, such as `cut:dbo.Cota.VendidaEm`. A plan accepts the finding by listing this id in
   * `accepted`.
   */
  readonly id: string;
  readonly kind: 'refused' | 'loses' | 'differs';
  readonly words: string;
  /** How many values the migration obstacle affects, if they were counted. */
  readonly values?: number;
  /** T-SQL query that lists the affected rows. */
  readonly sql?: string;
  readonly advice: string;
};

/** A finding about a plan's values or keys. Nothing is signed until someone accepts `finding` in the plan. */
export type Doubt = { readonly finding: string; readonly words: string };

export const differs = (id: string, words: string, advice: string): Finding => ({
  id,
  kind: 'differs',
  words,
  advice,
});

export const refused = (id: string, words: string, advice: string): Finding => ({
  id,
  kind: 'refused',
  words,
  advice,
});

/** A source object and whether it is migrated, needs manual work or is left behind. */
export type Item = {
  /** The object type, such as `table`, `default`, `check`, `index` or `procedure`. */
  readonly kind: string;
  readonly name: string;
  readonly status: 'moved' | 'manual' | 'left-behind';
  readonly finding?: Finding | undefined;
  /** The statement that creates the object; absent if the object is part of a CREATE TABLE. */
  readonly ddl?: { readonly file: string; readonly sql: string };
};

const singulars: Readonly<Record<string, string>> = {
  'users-and-roles': 'user-or-role',
  assemblies: 'assembly',
};

/**
 * Builds inventory items for the object types that are never migrated. Code, such as procedures, gets the
 * status `manual`; the rest gets `left-behind`.
 */
export const otherItems = (others: Readonly<Record<string, readonly string[]>>): Item[] =>
  Object.entries(others).flatMap(([kinds, names]) => {
    const isCode = /^(procedures|functions|triggers|rules|bound-defaults|security-policies|sequences)$/.test(
      kinds,
    );
    const advice = isCode
      ? 'Rewrite it for PostgreSQL, or in the application'
      : 'Recreate it in the target if it is needed';
    return names.map((name) => ({
      name,
      kind: singulars[kinds] ?? kinds.replace(/ies$/, 'y').replace(/(?<=x)es$|s$/, ''),
      status: isCode ? 'manual' : 'left-behind',
      finding: differs(`${kinds}:${name}`, `Not moved: ${kinds.replaceAll('-', ' ')}`, advice),
    }));
  });
