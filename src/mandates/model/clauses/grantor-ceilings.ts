import type { Reach } from '../../../quorum/quorum.ts';
import { reservationsOf } from '../members.ts';
import { paperIdOf } from '../papers/attorneys.ts';
import type { Context } from '../reading/context.ts';
import {
  byLawsOf,
  grantedAt,
  grantorQuestion,
  grantorsInOffice,
  wereTooFew,
  withSuspended,
} from '../reading/grantors.ts';
import { withImpliedActs } from '../reading/implied-acts.ts';
import type { Instrument, Representative } from '../schema.ts';
import { minimalSubsets } from './minimal-subsets.ts';

type Scope = 'powers' | 'channels' | 'products';
type Ceiling = { grantor: Representative; maxCents: number } & { [Field in Scope]?: string[] | undefined };

/** Returns the orders that exceed all of these ceilings. */
const ordersAbove = (ceilings: readonly Ceiling[]): Reach[] => {
  const common = (field: Scope): string[] | undefined => {
    const lists = ceilings.map((ceiling) => ceiling[field]).filter((list) => list !== undefined);
    return lists[0]?.filter((key) => lists.every((list) => list.includes(key)));
  };
  const [powers = ['*'], channels, products] = [common('powers'), common('channels'), common('products')];
  if (ceilings.length === 0 || channels?.length === 0 || products?.length === 0) return [];

  const band = { minCents: Math.max(...ceilings.map(({ maxCents }) => maxCents)) + 1, maxCents: null };
  return powers.map((power) => ({
    power,
    band,
    ...(channels && { channels }),
    ...(products && { products }),
  }));
};

/** Asks a reviewer about the orders for which the grantors of a procuração were too few without those above their ceiling. */
export const readGrantorCeilings = (context: Context, instrument: Instrument, index: number): void => {
  const { company, prefix, version, implied, reading } = context;
  if (instrument.kind !== 'procuracao' || !instrument.grantedBy) return;

  const officers = context.officers();
  const ceilings = grantorsInOffice(officers, instrument.grantedBy, grantedAt(instrument)).flatMap(
    (grantor) =>
      withImpliedActs(reservationsOf(grantor), implied).flatMap((limit): Ceiling[] =>
        limit.kind === 'value_limit' ? [{ ...limit, grantor }] : [],
      ),
  );
  if (ceilings.length === 0) return;

  const areTooFew = (exceeded: readonly Ceiling[]): boolean => {
    const remaining = withSuspended(
      officers,
      exceeded.map(({ grantor }) => grantor),
    );
    return wereTooFew(remaining, instrument, byLawsOf(reading), []);
  };
  const decisive = minimalSubsets(ceilings, areTooFew) ?? ceilings.map((ceiling) => [ceiling]);

  const under = `${prefix}${paperIdOf(company, instrument.id)}`;
  for (const [position, reach] of decisive.flatMap(ordersAbove).entries()) {
    const id = `${under}/alcada-dos-outorgantes-${position + 1}`;
    const question = grantorQuestion(instrument, [reach], 'por quem tinha alçada');
    const fact = `${prefix}${question.id}`;
    reading.questions.set(fact, question.text);
    reading.limits.push({ id, version, kind: 'approval', under, ...reach, metBy: [{ needs: [fact] }] });
    reading.paths.set(id, ['instruments', index]);
  }
};
