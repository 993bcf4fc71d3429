const converted = (title: string): string =>
  title
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .replace(/(\p{Ll}{2}|\d)(\p{Lu}\p{Ll})/gu, '$1_$2')
    .replace(/(\p{Ll}{2})(\p{Lu})/gu, '$1_$2')
    .toLowerCase()
    .replaceAll('%', ' pct ')
    .replace(/\br\$/g, ' ')
    .replace(/[^\p{L}\p{N}]+/gu, '_')
    .replace(/^_|_$/g, '');

/** A folder's files repeat their titles, and each is converted dozens of times. */
const recent = new Map<string, string>();
const maxRecent = { titles: 5_000, length: 200 };

/**
 * Converts a column title to snake case: `Nº do Contrato` becomes `no_do_contrato`, and `dataEmissão` becomes
 * `data_emissao`. The result may be empty.
 */
export const snakeCase = (title: string): string => {
  const known = recent.get(title);
  if (known !== undefined) return known;

  if (recent.size === maxRecent.titles) recent.clear();
  const name = converted(title);
  // A slice of a text would keep the whole text in memory, so the key is a copy.
  if (title.length <= maxRecent.length) recent.set(structuredClone(title), name);
  return name;
};

/** Returns a comparison key for a title that ignores case, accents, spaces and punctuation. */
export const titleKey = (title: string): string => snakeCase(title).replaceAll('_', '') || title;

/** The names made distinct, ignoring case: a second `valor` is `valor_2`, and an empty third name is `column_3`. */
export const distinctNames = (names: readonly string[]): string[] => {
  const written = new Set(names.map((name) => name.toLowerCase()));
  const used = new Set<string>();
  return names.map((given, index) => {
    const base = given || `column_${index + 1}`;
    let name = base;
    const isTaken = (): boolean =>
      used.has(name.toLowerCase()) || (name !== given && written.has(name.toLowerCase()));
    for (let count = 2; isTaken(); count++) name = `${base}_${count}`;
    used.add(name.toLowerCase());
    return name;
  });
};

/**
 * The default naming rule: converts a title to a lower-case snake case column name that does not start with a
 * digit. The result may be empty.
 */
export const columnName = (title: string): string => snakeCase(title).replace(/^(?=\d)/, 'c_');

/** Titles as distinct lower-case snake case names that do not start with a digit. */
export const columnNames = (titles: readonly string[]): string[] => distinctNames(titles.map(columnName));

/**
 * The legacy naming rule, for pipelines without `rules: 'common'`. Their existing tables depend on it: `Nº
 * Contrato` becomes `n__contrato`.
 */
export const asciiName = (field: string): string =>
  field
    .slice(0, 60)
    .replaceAll(/([a-z0-9])([A-Z])/g, '$1_$2')
    .normalize('NFD')
    .replaceAll(/\p{M}/gu, '')
    .toLowerCase()
    .replaceAll(/[^a-z0-9_]/g, '_')
    .replace(/^$/, 'campo')
    .replace(/^(?=[^a-z])/, 'c_');
