import { instantAfterVerb, isoDay, time } from '../format.ts';
import type { State } from './order-state.ts';

const hour = 3_600_000;

/** Describes the time left until a deadline: red within four hours, amber within a day. */
export const deadline = (iso: string, now = new Date()): State => {
  const left = new Date(iso).getTime() - now.getTime();
  if (left <= 0) return { tone: 'bad', word: 'venceu' };
  if (left < hour) return { tone: 'bad', word: `vence em ${Math.ceil(left / 60_000)} min` };
  if (left < 4 * hour) return { tone: 'bad', word: `vence em ${Math.floor(left / hour)} h` };
  const tomorrow = isoDay(new Date(now.getTime() + 24 * hour)) === isoDay(new Date(iso));
  if (left < 24 * hour) return { tone: 'warn', word: `vence ${tomorrow ? 'amanhã' : 'hoje'}, ${time(iso)}` };
  return { tone: 'off', word: `vence ${instantAfterVerb(iso, now)}` };
};
