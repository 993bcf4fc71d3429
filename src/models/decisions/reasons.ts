import { type Failure, failedRules } from '../knock-outs/rules.ts';
import {
  binOf,
  type Characteristic,
  isMeasured,
  isUnknown,
  type Part,
  type Person,
  pointsOf,
} from '../scorecard/scorecard.ts';
import { fold, readPerson } from '../scorecard/spelling.ts';
import type { Artefact } from '../training/artefact.ts';
import { unknownValues } from '../training/referral.ts';

export const maxReasons = 4;

/**
 * The minimum points that a variable must cost to be reported as a reason. Five points raise the odds of
 * default by about a fifth.
 */
export const minReasonPoints = 5;

/** A variable that lowered the score, or the field of a knock-out `rule`. `text` explains it to the applicant, in Portuguese. */
export type Reason = Part & { readonly text: string; readonly rule?: string };

type Wording = Artefact['variables'][string];

const number = new Intl.NumberFormat('pt-BR', { maximumFractionDigits: 4 });

export const lacksData = 'Faltam dados para uma decisão automática.';

export const unrecognised = (label: string): string => `A informação sobre “${label}” não foi reconhecida.`;

const rangeSentence = (
  characteristic: Characteristic,
  value: number,
  { reason, reasons }: Wording,
): string => {
  const { bins } = characteristic;
  const at = binOf(characteristic, value);
  const [before, bin] = [bins[at - 1], bins[at]];
  if (!bin || !('upTo' in bin)) return `A situação registrada em “${reason}” indica um risco maior.`;
  const isSafer = (other: (typeof bins)[number]): boolean => 'upTo' in other && other.woe > bin.woe;
  const isLow = before === undefined || (bins.slice(at).some(isSafer) && !bins.slice(0, at).some(isSafer));

  const declared = isLow ? reasons?.low : reasons?.high;
  return declared ?? `O valor de “${reason}” é ${isLow ? 'baixo' : 'alto'} (${number.format(value)}).`;
};

const sentenceOf = (characteristic: Characteristic, value: Person[string], wording: Wording): string => {
  const { reason, reasons } = wording;
  if (value === null || value === undefined)
    return reasons?.missing ?? `Não há informação sobre “${reason}”.`;
  const text = String(value);
  const declared = Object.entries(reasons?.values ?? {}).find(([category]) => fold(category) === fold(text));
  if (declared) return declared[1];
  if (characteristic.unknown && isUnknown(characteristic, value)) return unrecognised(reason);
  if (characteristic.kind === 'number') return rangeSentence(characteristic, Number(value), wording);
  if (text === 'true' || text === 'false') return `${text === 'true' ? 'Consta' : 'Não consta'} “${reason}”.`;
  return `A informação sobre “${reason}” (${text}) indica um risco maior.`;
};

type Model = Pick<Artefact, 'card' | 'variables' | 'onnx'>;

/** A variable, with the points of its best bin. */
type Scale = { readonly characteristic: Characteristic; readonly best: number };

/** An imported model's bins have no points, so their weights of evidence stand in, at 20 points to double the odds. */
const withEvidencePoints = (characteristic: Characteristic): Characteristic => ({
  ...characteristic,
  bins: characteristic.bins.map((bin) => ({ ...bin, points: Math.round((20 * bin.woe) / Math.LN2) })),
});

/** Finds each variable's best bin. A missing value or a special code is nothing that an applicant can aim for. */
export const bestBins = ({ card, onnx }: Model): Scale[] =>
  card.characteristics.map((stored) => {
    const characteristic = onnx ? withEvidencePoints(stored) : stored;
    const ordinary = characteristic.bins.filter(
      (bin) => ('upTo' in bin || 'values' in bin) && isMeasured(bin),
    );
    const worst = Math.min(...characteristic.bins.map(({ points }) => points));
    return { characteristic, best: Math.max(worst, ...ordinary.map(({ points }) => points)) };
  });

const furthestFromBestBin = (model: Model, person: Person, parts: readonly Part[]): Part[] =>
  bestBins(model)
    .map(({ characteristic, best }) => {
      const { variable } = characteristic;
      return { variable, gap: best - pointsOf(characteristic, person[variable]) };
    })
    .filter(({ gap }) => gap > 0)
    .sort((one, next) => next.gap - one.gap)
    .flatMap(({ variable }) => parts.filter((part) => part.variable === variable));

/**
 * The variables that cost an applicant the most points, each with a sentence that describes the bin of the
 * applicant's value. If none costs enough, a refusal for a low score names those furthest from their best bin.
 * `scoredSql` is the SQL equivalent.
 */
export const reasonsOf = (
  model: Model,
  person: Person,
  parts: readonly Part[],
  { isRefused }: { readonly isRefused: boolean },
): Reason[] => {
  const costly = parts
    .filter(({ points }) => points <= -minReasonPoints)
    .sort((one, next) => one.points - next.points);
  const ranked =
    isRefused && costly.length === 0
      ? furthestFromBestBin(model, readPerson(model.card, person), parts)
      : costly;

  return ranked.slice(0, maxReasons).flatMap(({ variable, points }) => {
    const characteristic = model.card.characteristics.find((each) => each.variable === variable);
    const wording = model.variables[variable] ?? { reason: variable, source: '' };
    return characteristic
      ? [{ variable, points, text: sentenceOf(characteristic, person[variable], wording) }]
      : [];
  });
};

/** The reasons of the rules that apply. They cost no points. */
export const ruleReasons = (failures: readonly Failure[]): Reason[] =>
  failures
    .filter(({ isMissing }) => !isMissing)
    .map(({ rule }) => ({ variable: rule.field, points: 0, text: rule.reason, rule: rule.name }));

export type Outcome = 'approved' | 'refused' | 'pending';

type Course = {
  readonly isApproved: boolean;
  readonly isReferred: boolean;
  /** The result of the human review, or null if there is none. */
  readonly reviewed: 'upheld' | 'changed' | null;
};

/** Returns a decision's final outcome, taking any review into account. */
export const outcomeOf = ({ isApproved, isReferred, reviewed }: Course): Outcome => {
  if (isReferred && reviewed === null) return 'pending';
  return isApproved !== (reviewed === 'changed') ? 'approved' : 'refused';
};

/** The outcome in words for the applicant (Lei 12.414/2011, art. 5, IV; LGPD, art. 20, § 1). */
export const explain = (course: Course, reasons: readonly Reason[], referralCause = lacksData): string => {
  const outcome = outcomeOf(course);
  if (outcome === 'pending') return `${referralCause} O pedido será analisado por uma pessoa.`;
  const result = `O pedido foi ${outcome === 'approved' ? 'aprovado' : 'recusado'}${course.reviewed ? ' após a análise de uma pessoa' : ''}.`;
  // Give the model's reasons only if the model itself refused the application.
  if (outcome === 'approved' || course.isApproved || course.isReferred) return result;
  const sentences = reasons.map(({ text }) => text).join(' ');
  return `${result} ${sentences || 'A pontuação ficou abaixo do mínimo, sem que um fator pesasse em especial.'}`;
};

/** Says in Portuguese why an application was referred. */
export const referralCause = (
  artefact: Pick<Artefact, 'card' | 'variables' | 'knockOuts'>,
  person: Person,
): string => {
  const byRules = ruleReasons(failedRules(artefact, person)).map(({ text }) => text);
  const unknown = unknownValues(artefact, person)
    .filter(({ value, treatment }) => value !== null && treatment === 'refer')
    .map(({ variable }) => unrecognised(artefact.variables[variable]?.reason ?? variable));
  return [...byRules, ...unknown].join(' ') || lacksData;
};
