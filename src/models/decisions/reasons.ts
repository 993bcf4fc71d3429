import { binOf, type Characteristic, isUnknown, type Part, type Person } from '../scorecard/scorecard.ts';
import { fold } from '../scorecard/spelling.ts';
import type { Artefact } from '../training/artefact.ts';

export const maxReasons = 4;

/**
 * The minimum points that a variable must cost to be reported as a reason. Five points raise the odds of
 * default by about a fifth.
 */
export const minReasonPoints = 5;

/** A variable that lowered the score. `text` explains it to the applicant, in Portuguese. */
export type Reason = Part & { readonly text: string };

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

/**
 * The variables that cost an applicant the most points, each with a sentence that describes the bin of the
 * applicant's value.
 */
export const reasonsOf = (
  { card, variables }: Pick<Artefact, 'card' | 'variables'>,
  person: Person,
  parts: readonly Part[],
): Reason[] =>
  parts
    .filter(({ points }) => points <= -minReasonPoints)
    .toSorted((one, next) => one.points - next.points)
    .slice(0, maxReasons)
    .flatMap(({ variable, points }) => {
      const characteristic = card.characteristics.find((each) => each.variable === variable);
      const wording = variables[variable] ?? { reason: variable, source: '' };
      return characteristic
        ? [{ variable, points, text: sentenceOf(characteristic, person[variable], wording) }]
        : [];
    });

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
