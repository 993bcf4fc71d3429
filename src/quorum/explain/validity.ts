import { dayInBrazil } from '../../shared/brazil-time.ts';
import { decideUnhashed } from '../engine/engine.ts';
import { compareTexts } from '../engine/rule-scope.ts';
import { daysAfter } from '../scalars/instant.ts';
import type { Presentation } from './presentation-schema.ts';
import { areIdle, type Scene } from './scene.ts';

/** How far ahead an end of powers gets a warning, and how many dates are tried, since each takes a decision. */
const horizon = { days: 90, dates: 8 };

/** An end is exclusive: what ends at midnight last held on the day before. */
const lastDayBefore = (end: string): string => dayInBrazil(new Date(Date.parse(end) - 1));

const endInWords = ({ words }: Scene, end: string): string => {
  const isMidnight = lastDayBefore(end) !== dayInBrazil(new Date(end));
  return isMidnight ? words.lastDay(end) : words.instant(end);
};

/**
 * Returns the first instant, up to `last`, from which a listed combination is not known to suffice. That can be
 * later than `stableUntil`, which also marks a term that begins, or the end of one that no combination needs.
 */
const endOfPowers = ({ input, output, coalitions }: Scene, last?: string): string | undefined => {
  let at = output.stableUntil;
  for (let tried = 0; at !== null && compareTexts(at, last ?? at) <= 0; tried++) {
    const later = decideUnhashed({ ...input, at, limit: 1_000 });
    const suffices = (set: readonly string[]): boolean =>
      later.coalitions.minimal.some((needed) => needed.every((id) => set.includes(id)));

    const holds = later.verdict === 'quorum' && coalitions.minimal.every(suffices);
    if (!holds || tried === horizon.dates) {
      return at;
    }
    at = later.stableUntil;
  }
  return undefined;
};

/** Says until when a quorum holds. If nobody follows the powers afterwards, it only warns of a near end. */
export const validityOf = (scene: Scene): Pick<Presentation, 'lastValidDay' | 'validity' | 'powersEnd'> => {
  const { verdict, party, say } = scene;
  const { stableUntil } = scene.output;
  if (verdict !== 'quorum' || stableUntil === null || Number.isNaN(Date.parse(stableUntil))) {
    return { lastValidDay: null, validity: null };
  }

  const lastValidDay = lastDayBefore(stableUntil);
  if (!party.isDecidedOnce) {
    // `stableUntil` may be the end of a procuração that does not reach this order.
    const hasIdleAttorney = scene.input.groups.some(
      ({ under, members }) =>
        under !== undefined &&
        areIdle(
          scene,
          members.map(({ person }) => person),
        ),
    );
    const end = hasIdleAttorney ? endOfPowers(scene) : stableUntil;
    return {
      lastValidDay,
      validity: say.validUntil(endInWords(scene, stableUntil)),
      ...(end !== undefined && { powersEnd: { at: end, text: say.validUntil(endInWords(scene, end)) } }),
    };
  }

  // The extra day covers powers that last until the midnight after the horizon's last day.
  const end = endOfPowers(scene, daysAfter(scene.input.at, horizon.days + 1));
  if (end === undefined) {
    return { lastValidDay, validity: null };
  }

  const text = say.powersEnd(endInWords(scene, end));
  return { lastValidDay, validity: text, powersEnd: { at: end, text } };
};

/** Returns the earliest of several decisions' ends, as a person should read it. */
export const firstPowersEnd = (
  presentations: readonly Pick<Presentation, 'powersEnd'>[],
): Presentation['powersEnd'] =>
  presentations
    .flatMap(({ powersEnd }) => powersEnd ?? [])
    .toSorted((one, other) => Date.parse(one.at) - Date.parse(other.at))[0];
