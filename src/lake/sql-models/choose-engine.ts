/** Gathers the facts from which `planWays` decides where a model runs, and what each of its ways needs. */

import { ExpectedError } from '../../platform/errors.ts';
import { alteredColumns } from '../cluster/altered-columns.ts';
import { icebergTypeOfTrino } from '../cluster/trino-sql.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import { decimalOf } from '../iceberg/schema/schema.ts';
import { findTable } from '../iceberg/tables.ts';
import { ModelError, type SqlModel } from '../model-registry/model.ts';
import { describeAsWritten, modelHazards, reviewAsWritten } from './as-written.ts';
import { describeOnDuckDb } from './on-duckdb.ts';
import { decimalRuleOf, type OtherEngine, otherEngine } from './other-engine.ts';
import type { ModelColumn, ModelDeps } from './result.ts';
import { sourceTables } from './sources.ts';
import { translateModel } from './translate-model.ts';
import type { DecimalRule } from './translation/constructs/construct.ts';
import { hazardNames } from './translation/hazards.ts';
import { type Facts, planWays, type Way } from './ways.ts';
import { modelUsesZone } from './zone-use.ts';

export type Placement = {
  readonly engine: 'duckdb' | 'trino' | 'athena';
  /** Why the model stays on DuckDB, although another engine is configured. */
  readonly reason?: string | undefined;
  /** The ways in which a build is tried, in order. */
  readonly ways?: readonly Way[];
};

/** What the ways need in order to run. */
export type Preparation = {
  /** The types that the result is cast to. Absent if DuckDB rejects the SQL. */
  readonly columns?: readonly ModelColumn[] | undefined;
  readonly translated?: SqlModel | undefined;
  /** Why DuckDB rejects the SQL. */
  readonly rejection?: ModelError;
  /** Why the engine did not tell its decimal rule. The translated way fails with this. */
  readonly probeFailure?: unknown;
};

export type Choice = Placement &
  Preparation & { readonly ways: readonly Way[]; readonly other: OtherEngine | undefined };

/** `reason` is given to the user if the first way is DuckDB. */
type Findings = Facts & Preparation & Pick<Placement, 'reason'>;

/** Listing a model asks for the decimal rule only if its ways depend on it. */
type Purpose = 'build' | 'list';

const checkTrinoModel = (model: SqlModel, hasEngine: boolean): void => {
  if (!hasEngine)
    throw new ModelError(model, "it is written in Trino's dialect; set TRANSFORM_ENGINE to trino or athena");
  if (model.zone === undefined) return;

  throw new ModelError(
    model,
    `only DuckDB runs a model in a time zone; remove its zone, and write AT TIME ZONE '${model.zone}' in its SQL`,
  );
};

type Probed = Pick<Preparation, 'probeFailure'> & { readonly decimalRule: DecimalRule };

/** An engine is taken to round until it has shown otherwise. */
const unprobed: Probed = { decimalRule: 'rounding' };

const probe = async ({ signal }: ModelDeps, other: OtherEngine): Promise<Probed> => {
  try {
    return { decimalRule: await decimalRuleOf(other, signal) };
  } catch (probeFailure) {
    signal?.throwIfAborted();
    return { ...unprobed, probeFailure };
  }
};

/** With SQL_ENGINE alone, a table has the types that the engine gives for the SQL as it is written, unless they round. */
const inEngineTypes = (columns: readonly ModelColumn[], types: readonly string[] = []): ModelColumn[] =>
  columns.map(({ name, type }, at) => {
    const given = icebergTypeOfTrino(types[at] ?? '') ?? type;
    const places = decimalOf(type)?.scale ?? 0;
    const losesPlaces = (decimalOf(given)?.scale ?? places) < places;
    return { name, type: losesPlaces ? `decimal(38, ${places})` : given };
  });

const examine = async (
  deps: ModelDeps,
  model: SqlModel,
  other: OtherEngine,
  purpose: Purpose,
): Promise<Findings> => {
  if (model.dialect === 'trino') return {};

  const columns = await describeOnDuckDb(deps, model).catch(refusedByDuckDb);
  if (columns instanceof ModelError) {
    return { isRejectedByDuckDb: true, rejection: columns, reason: 'it has a time zone' };
  }

  const engine = other.name;
  const altered = engine === 'athena' ? await alteredByAthena(deps, model, columns) : [];
  if (altered.length > 0) {
    return { needsDuckDb: true, reason: `Athena may change the values of ${altered.join(', ')}` };
  }

  const { cluster } = deps.lake;
  const isVouchedFor = model.dialect === 'portable' && model.zone === undefined;
  const written = isVouchedFor ? {} : await reviewAsWritten(deps, model, engine);
  const notTranslated = (obstacle: string): Findings => ({
    obstacle,
    reason: `${obstacle}. Models are translated only for TRANSFORM_ENGINE`,
  });
  if (!cluster && written.obstacle) return notTranslated(written.obstacle);

  const hazards = await modelHazards(deps, model, columns);
  const needsRule = purpose === 'build' || hazards.includes('rounding');
  const { decimalRule, probeFailure } = needsRule ? await probe(deps, other) : unprobed;
  const applying = hazards.find((each) =>
    each === 'rounding' ? decimalRule === 'rounding' : each !== 'top',
  );
  // Only a translation converts times.
  const hazard = model.zone === undefined ? applying && hazardNames[applying] : 'a time zone';
  const doubt = hazards.includes('top') ? hazardNames.top : undefined;
  if (isVouchedFor) return { columns, hazard, doubt };

  const {
    translated,
    reason = doubt && `it has ${doubt}`,
    isUnchecked,
  } = await translateModel(deps, model, {
    engine,
    columns,
    decimalRule,
  });
  const found = { ...written, hazard, doubt, reason, columns, translated, probeFailure };
  if (cluster && translated && !isUnchecked) return { ...found, translation: 'preferred' };

  const staysAnyway = written.obstacle !== undefined || (hazard !== undefined && !translated);
  const { obstacle = written.obstacle, types } = staysAnyway
    ? {}
    : await describeAsWritten(deps, model, other);
  if (!cluster && obstacle) return notTranslated(obstacle);

  return {
    ...found,
    obstacle,
    translation: translated && 'reserved',
    columns: cluster ? columns : inEngineTypes(columns, types),
    reason:
      obstacle && isUnchecked
        ? 'Athena gets translated SQL only after `lastro doctor --engine` has passed'
        : reason,
  };
};

/** Plans a model's build. @throws ModelError; QueryError if the plan depends on an unavailable engine */
export const chooseEngine = async (
  deps: ModelDeps,
  given: SqlModel,
  purpose: Purpose = 'build',
): Promise<Choice> => {
  const { dialect } = given;
  const other = await otherEngine(deps, given);
  if (dialect === 'trino') checkTrinoModel(given, other !== undefined);

  const inheritsZone = other && given.zone !== undefined && given.installationZone !== undefined;
  const ignoresZone = inheritsZone && !(await modelUsesZone(deps, given, given.tests));
  const model = ignoresZone ? { ...given, zone: undefined } : given;

  const { reason, ...found }: Findings = other
    ? await examine(deps, model, other, purpose)
    : { needsDuckDb: true };
  // SQL that only the other engine accepts is in its dialect, so the installation's zone does not apply.
  const hasZone = model.zone !== undefined && !(found.isRejectedByDuckDb && given.installationZone);
  const ways = planWays({ ...found, dialect, hasZone });
  const placement: Placement =
    other && ways[0].way !== 'duckdb' ? { engine: other.name } : { engine: 'duckdb', reason };
  return { ...found, ...placement, ways, other };
};

/** Says where a model would run, without running it. Undefined if DuckDB is the only engine, or a source is missing. */
export const placeModel = async (deps: ModelDeps, model: SqlModel): Promise<Placement | undefined> => {
  try {
    const hasChoice = await otherEngine(deps, { input: model.input });
    if (!hasChoice || !(await sourceTables(deps, model))) return undefined;

    const { engine, reason, ways } = await chooseEngine(deps, model, 'list');
    return { engine, reason, ways };
  } catch (error) {
    // A run reports an invalid model or an unavailable engine.
    if (error instanceof ExpectedError) return undefined;
    throw error;
  }
};

export const describePlacement = ({ engine, reason }: Placement): string =>
  `runs on ${{ duckdb: 'DuckDB', trino: 'Trino', athena: 'Athena' }[engine]}${reason ? `: ${reason}` : ''}`;

/** Returns the result and source columns whose values Athena may not preserve exactly. */
const alteredByAthena = async (
  { lake }: ModelDeps,
  { sql, reads, input }: SqlModel,
  columns: readonly ModelColumn[],
): Promise<string[]> => {
  const tables = await Promise.all(reads.map((name) => findTable(lake, name)));
  const text = sql.toLowerCase();
  const readsAll = input !== undefined || /(select|distinct|[,.])\s*\*/.test(text);
  const read = tables
    .flatMap((table) => (table ? currentSchema(table.metadata).fields : []))
    .filter(({ name }) => readsAll || text.includes(name.toLowerCase()));
  return [...new Set(alteredColumns('athena', [...columns, ...read]))];
};

const refusedByDuckDb = (error: unknown): ModelError => {
  if (error instanceof ModelError) return error;
  throw error;
};
