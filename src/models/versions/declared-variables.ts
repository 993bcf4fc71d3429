import { type Db, prepared } from '../../platform/postgres/pool.ts';

export type DeclaredVariables = {
  /** The number of the model's newest version. */
  readonly newest: number;
  /** The first version whose definition declares each variable, whether or not training kept it. */
  readonly since: ReadonlyMap<string, number>;
};

const laterVersionsSql = prepared(
  'models.declared_variables',
  `SELECT number, ARRAY(SELECT jsonb_object_keys(declaration::jsonb -> 'variables')
       UNION SELECT value ->> 'field' FROM jsonb_each(declaration::jsonb -> 'knockOuts')) AS names
   FROM model_versions WHERE model = $1 AND number > $2 ORDER BY number`,
);

/** Versions are immutable, so each is read once for a database. */
const caches = new WeakMap<Db, Map<string, DeclaredVariables>>();

/** Returns the variables, and the fields of knock-out rules, that any version of a model declares. */
export const declaredVariables = async (db: Db, model: string): Promise<DeclaredVariables> => {
  const cache = caches.get(db) ?? new Map<string, DeclaredVariables>();
  caches.set(db, cache);
  const known = cache.get(model) ?? { newest: 0, since: new Map<string, number>() };

  const { rows } = await db.query<{ number: number; names: string[] }>(
    laterVersionsSql([model, known.newest]),
  );
  const newest = rows.at(-1)?.number;
  if (newest === undefined) {
    return known;
  }

  // A later entry replaces an earlier one, so the oldest versions come last.
  const added = rows
    .toReversed()
    .flatMap(({ number, names }) => names.map((name) => [name, number] as const));
  const declared = { newest, since: new Map([...added, ...known.since]) };
  cache.set(model, declared);
  return declared;
};
