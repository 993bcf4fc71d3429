import type { ModelDeclaration } from '../definition/declaration.ts';
import { areDefaultsLate } from '../training/known-defaults.ts';
import type { ModelAlert } from './report.ts';

const yearMs = 365 * 86_400_000;

/**
 * How the text of an excess of defaults in pooled months begins. That text is the reason of the training that follows.
 * The reasons that earlier releases stored have no code, so this text must not change.
 */
export const pooledReason = 'Inadimplência acumulada';

/** Whether the gate may promote a version that is trained for this reason. One for the pooled rule awaits a person. */
export const isPromotedByGate = ({ promote }: Pick<ModelDeclaration, 'promote'>, reason: string): boolean =>
  promote === 'gate' && !reason.startsWith(pooledReason);

type Days = { readonly trainedAsOf: string; readonly asOf: string };

/** Values that have gone missing in the lake mean a broken source. New categories only mean other applicants. */
const hasBrokenData = (alerts: readonly ModelAlert[]): boolean =>
  alerts.some(
    ({ name, source, severity }) => name === 'quality' && source === undefined && severity === 'critical',
  );

/**
 * Returns the reason to retrain now, or null. The reasons are outcomes that keep deviating from the
 * predictions, and a version that is a year old. Drift alone is no reason: the ranking may still hold, and
 * the new applicants have no outcomes yet. Broken data in the lake block retraining.
 */
export const retrainReason = (alerts: readonly ModelAlert[], { trainedAsOf, asOf }: Days): string | null => {
  if (hasBrokenData(alerts)) return null;

  const critical = alerts.filter(
    ({ name, severity }) => severity === 'critical' && (name === 'auc' || name === 'default_rate'),
  );
  const consecutive = critical.find(({ pooledSince }) => pooledSince === undefined);
  if (consecutive) return consecutive.words;

  // The pooled rule comes last, so that it is the reason only if it stands alone.
  const isYearOld = Date.parse(asOf) - Date.parse(trainedAsOf) >= yearMs;
  return isYearOld ? 'A versão tem um ano' : (critical[0]?.words ?? null);
};

type Champion = Days & {
  readonly model: string;
  readonly isImported: boolean;
  /** True if no file declares the model. */
  readonly lacksDefinition?: boolean | undefined;
  /** The day to which defaults are known today. Here and below, it is absent without `contracts`. */
  readonly knownUntil?: string | undefined;
  /** All versions of the model, each with the date as of which it was trained. */
  readonly versions: readonly {
    readonly number: number;
    readonly asOf: string;
    readonly knownUntil?: string | undefined;
  }[];
};

export type Retraining = {
  /** The reason to train a new version, or null if none is due. */
  readonly retrain: string | null;
  /** A message for the user that says when a worker will retrain the model, or why it will not. */
  readonly retraining: string;
};

const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

/** Decides whether a worker trains a new version after these alerts, and explains the decision. */
export const decideRetraining = (alerts: readonly ModelAlert[], champion: Champion): Retraining => {
  const { model, isImported, lacksDefinition, knownUntil, versions, trainedAsOf, asOf } = champion;
  const notDue = (retraining: string): Retraining => ({ retrain: null, retraining });
  if (isImported) return notDue('never automatic, because the model is imported; train it outside Lastro');
  if (lacksDefinition) return notDue('never, because no file declares the model');
  if (hasBrokenData(alerts)) {
    return notDue(
      `blocked, because values have gone missing; correct the data first or, if it is right, run \`lastro model train ${model}\``,
    );
  }

  const retrain = retrainReason(alerts, champion);
  if (retrain === null) {
    const early = alerts.some(({ name }) => name === 'early_defaults')
      ? '; young loans give no labels to train on'
      : '';
    const anniversary = dayOf(Date.parse(trainedAsOf) + yearMs);
    return notDue(
      `not due; a worker retrains after a critical alert on AUC or the default rate, or from ${anniversary}, when this version is a year old${early}`,
    );
  }

  // Retrain at most once a month: new outcomes (training labels) become known monthly, so a second version in the same
  // month would learn from the same ones.
  const now = `to train now, run \`lastro model train ${model}\``;
  // A version that was trained while the defaults were late lacks those that have been loaded since.
  const lacksOutcomes = ({ knownUntil: then }: Champion['versions'][number]): boolean =>
    then !== undefined && knownUntil !== undefined && areDefaultsLate(then, knownUntil);
  const recent = versions.find((each) => each.asOf.slice(0, 7) === asOf.slice(0, 7) && !lacksOutcomes(each));
  if (recent) {
    const nextMonth = dayOf(Date.UTC(Number(asOf.slice(0, 4)), Number(asOf.slice(5, 7))));
    return notDue(
      `not before ${nextMonth}, because version ${recent.number} was trained in the same month; ${now}`,
    );
  }
  return {
    retrain,
    retraining: `after a worker's next daily monitoring (09:00 UTC), if that finds the same; ${now}`,
  };
};
