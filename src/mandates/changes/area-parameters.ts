import type { AreaParameters } from '../../partners/partners.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { decimalText } from '../../shared/decimal.ts';
import { type AreaEffect, areaEffects } from '../model/area-effects.ts';
import type { Preview } from './schema.ts';

export type ParameterChange = Preview['parameters'][number];
type Values = Record<string, unknown>;

const reais = (cents: number | null): string | null =>
  cents === null ? null : decimalText(BigInt(cents), 2);
const days = (seconds: number | undefined): number | null =>
  seconds === undefined ? null : seconds / 86_400;

/**
 * Returns the parameters of a bank department (area) with the names and units of the mandates file.
 * Parameters that the file format lacks keep their own names.
 */
const valuesOf = (parameters: AreaParameters, withMaxDeadline: boolean): Values => {
  const {
    areaId: _,
    sigla,
    costCentre,
    requesterTypes,
    powers,
    amount,
    guarantors,
    undeterminedLimitSeconds,
    signingLimitSeconds,
    maxSigningLimitSeconds = signingLimitSeconds,
    awaitPendingChanges = false,
    tracksSignatures = true,
    requiresCivilRecords = true,
    callbackAllowed,
    notifyParticipants,
    platforms,
    signatureMethods,
    ...rest
  } = parameters;
  const keys = (chosen: typeof powers): string[] => chosen.map(({ power }) => power).sort();
  return {
    ...rest,
    acronym: sigla,
    costCenter: costCentre,
    platforms: platforms.toSorted(),
    signatureMethods: signatureMethods.toSorted(),
    requesters: requesterTypes.toSorted(),
    powers: keys(powers),
    declaredPowers: keys(powers.filter(({ consultsPowers }) => !consultsPowers)),
    avalPowers: keys(powers.filter(({ guarantee }) => guarantee === 'aval')),
    amountRequired: amount.required,
    minAmount: reais(amount.minCents),
    maxAmount: reais(amount.maxCents),
    minGuarantors: guarantors.min,
    maxGuarantors: guarantors.max,
    decisionDeadlineDays: days(undeterminedLimitSeconds),
    signingDeadlineDays: days(signingLimitSeconds),
    ...(withMaxDeadline && { maxSigningDeadlineDays: days(maxSigningLimitSeconds) }),
    awaitPendingChanges,
    tracksSignatures,
    requiresCivilRecords,
    signingHosts: parameters.signingHosts?.toSorted() ?? [],
    callbacks: callbackAllowed,
    notify: notifyParticipants,
  };
};

type Loosens = (before: unknown, after: unknown) => boolean;

const never: Loosens = () => false;
/** Whether an upper limit was raised. null means no limit. */
const raised: Loosens = (before, after) => Number(after ?? Infinity) > Number(before ?? Infinity);
const lowered: Loosens = (before, after) => Number(after ?? 0) < Number(before ?? 0);
const extended: Loosens = (before, after) =>
  (after as string[]).some((key) => !(before as string[]).includes(key));

/**
 * For each parameter, the test for whether a change loosens it. Any change to an unlisted parameter counts as
 * loosening.
 */
const loosening: Readonly<Record<string, Loosens>> = {
  name: never,
  acronym: never,
  costCenter: never,
  callbacks: never,
  notify: never,
  refusalEmail: never,
  active: raised,
  platforms: extended,
  signatureMethods: extended,
  signingHosts: extended,
  requesters: extended,
  powers: extended,
  declaredPowers: extended,
  avalPowers: extended,
  securesOwnDebt: (_, after) => after === true,
  amountRequired: lowered,
  minAmount: lowered,
  maxAmount: raised,
  minGuarantors: lowered,
  maxGuarantors: raised,
  maxRepresentatives: raised,
  evidenceMaxAgeSeconds: raised,
  decisionDeadlineDays: raised,
  signingDeadlineDays: raised,
  maxSigningDeadlineDays: raised,
  awaitPendingChanges: lowered,
  tracksSignatures: lowered,
  requiresCivilRecords: lowered,
  draftRetentionDays: lowered,
  evidenceRetentionDays: lowered,
};

/**
 * Returns the parameters whose values differ between `before` and `after`. A missing value counts as null.
 */
export const changedValues = (
  before: Values,
  after: Values,
  loosens: (name: string) => Loosens = () => never,
): ParameterChange[] =>
  [...new Set([...Object.keys(after), ...Object.keys(before)])].flatMap((name) => {
    const [old, next] = [before[name] ?? null, after[name] ?? null];
    return canonicalJson(old) === canonicalJson(next)
      ? []
      : [{ name, before: old, after: next, loosens: loosens(name)(old, next) }];
  });

/**
 * Lists the changed parameters of an area, and whether each change loosens a restriction or shortens
 * retention.
 */
export const changedParameters = (before: AreaParameters, after: AreaParameters): ParameterChange[] => {
  // A maximum that only follows the area's deadline is no change of its own.
  const statesMax = [before, after].some((area) => area.maxSigningLimitSeconds !== undefined);
  return changedValues(
    valuesOf(before, statesMax),
    valuesOf(after, statesMax),
    (name) => loosening[name] ?? (() => true),
  );
};

const effects: Readonly<Partial<Record<string, AreaEffect>>> = areaEffects;

/** Whether a change reaches the orders that are not decided yet, though not those that have their quorum. */
export const isLimit = ({ name }: ParameterChange): boolean => effects[name] === 'limit';

/** Whether an order that was placed before this change may differ from one placed after it. */
export const isKeptByOrders = ({ name, before, after, loosens }: ParameterChange): boolean => {
  // A wider admission still admits the earlier orders. A list may be both widened and narrowed.
  const onlyWidens = name === 'callbacks' ? after === true : loosens && !loosening[name]?.(after, before);

  const admits = effects[name] === 'limit' || effects[name] === 'admission';
  return effects[name] === 'term' || (admits && !onlyWidens);
};
