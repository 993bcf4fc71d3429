/** Decides, from facts alone, the ways in which a model's build is tried. `docs/data/engines.md` has this as a table. */
import type { Dialect } from '../model-registry/model.ts';

/**
 * The failures after which another way may succeed. `guard`: a translation met a value that only DuckDB can handle.
 * `engine-error`: it failed otherwise.
 */
export type Failure = 'guard' | 'engine-error';

export type Way = {
  readonly way: 'translated' | 'as-written' | 'duckdb';
  /** The failures of the previous attempt that lead here. Absent for the first way. */
  readonly after?: readonly Failure[];
  /** In a model that declares itself portable: the construct that may give other rows than on DuckDB. */
  readonly risk?: string | undefined;
};

/** What speaks against sending a model as it is written, from the gravest down. With none of these, the SQL is simple. */
export type Objections = {
  /** Why the SQL is not portable, or the engine does not accept it. */
  readonly obstacle?: string | undefined;
  /** A construct that gives other rows on ordinary data; see `findHazards`. */
  readonly hazard?: string | undefined;
  /** A construct that gives other rows on unusual data; see `findPitfall`. */
  readonly pitfall?: string | undefined;
};

export type Facts = Objections & {
  readonly dialect?: Dialect | undefined;
  readonly hasZone?: boolean;
  /** True if there is no other engine, or it may alter the model's values. */
  readonly needsDuckDb?: boolean;
  /** A construct for which the engine usually gives DuckDB's rows, but need not, even in a translation. */
  readonly doubt?: string | undefined;
  readonly isRejectedByDuckDb?: boolean;
  /** A translation is `reserved` with SQL_ENGINE alone and on an unchecked Athena: it only corrects portable SQL. */
  readonly translation?: 'preferred' | 'reserved' | undefined;
};

export const planWays = (facts: Facts): [Way, ...Way[]] => {
  const { dialect, hasZone, translation, obstacle, hazard, pitfall, doubt } = facts;
  if (facts.needsDuckDb) return [{ way: 'duckdb' }];
  if (dialect === 'trino' || facts.isRejectedByDuckDb) return [{ way: hasZone ? 'duckdb' : 'as-written' }];
  if (dialect === 'portable' && !hasZone) return [{ way: 'as-written', risk: hazard ?? doubt }];

  if (doubt) return [{ way: 'duckdb' }];

  const onDuckDb: Way = { way: 'duckdb', after: ['guard', 'engine-error'] };
  const isSimple = !obstacle && !hazard && !pitfall;
  if (isSimple) {
    if (translation !== 'preferred') return [{ way: 'as-written' }];
    // The engine is tried again first, because the sources may be too large for this machine.
    return [{ way: 'translated' }, { way: 'as-written', after: ['engine-error'] }, onDuckDb];
  }

  const isTranslated = translation === 'preferred' || (translation === 'reserved' && !obstacle);
  return isTranslated ? [{ way: 'translated' }, onDuckDb] : [{ way: 'duckdb' }];
};

/** Whether a way is to be tried after the latest failure. */
export const isOpen = ({ after }: Way, latest: Failure | undefined): boolean =>
  after?.some((failure) => failure === latest) ?? true;

const failureTexts: Readonly<Record<Failure, string>> = {
  guard: 'a value needs DuckDB',
  'engine-error': 'the engine fails',
};

/** Returns a line for each fallback and each risk of a plan. */
export const describeWays = (ways: readonly Way[]): string[] =>
  ways.flatMap(({ way, after = [], risk }, at) => {
    const earlier = ways.slice(0, at).flatMap((each) => each.after ?? []);
    const causes = after
      .filter((failure) => !earlier.includes(failure))
      .map((failure) => failureTexts[failure]);
    const place = { duckdb: 'built on DuckDB', translated: 'translated', 'as-written': 'sent as written' }[
      way
    ];
    const action = risk ? `${place}, although it has ${risk}` : place;

    if (causes.length > 0) return `if ${causes.join(' or ')}: ${action}`;
    return risk ? action : [];
  });
