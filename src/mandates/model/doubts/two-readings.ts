import { hasAmount } from '../../../partners/partners.ts';
import type { Reach } from '../../../quorum/quorum.ts';
import { actsOf, namedPowers } from '../acts.ts';
import { isOfHeadOffice } from '../branches.ts';
import type { Compiled } from '../compile.ts';
import { convertByLaws, type Stricter } from '../conversion/by-laws.ts';
import { type Clause, clausesOf, type Source } from '../conversion/clauses.ts';
import { areKnown, grantedAt, suffice } from '../reading/grantors.ts';
import { impliedActsOf } from '../reading/implied-acts.ts';
import { overlaps } from '../reading/wording.ts';
import { withBuiltIn } from '../reference-data.ts';
import { type Instrument, isInferred } from '../schema.ts';
import { hullOf, spanOf } from '../terms.ts';
import { confirmationOf } from '../warning.ts';
import { type ActsWait, type Doubt, type Examined, positionOf, refOf } from './doubt.ts';
import { sentences } from './sentences.ts';

/** Doubts about the entries of a record in the `signers` spelling that `lastro mandates convert` would read more strictly. */

const { powers } = withBuiltIn({ powers: [], platforms: [], signatureMethods: [] });

const waitOf = (compiled: Compiled, own: Clause, { reach, ...stricter }: Stricter): ActsWait => {
  const refs = (clauses: readonly Clause[]) => clauses.map((clause) => refOf(compiled, clause));
  const wait = { kind: 'acts', reach, for: own.rule.for } as const;

  if ('only' in stricter) return { ...wait, stricter: { only: refs(stricter.only) } };
  return { ...wait, stricter: 'without' in stricter ? { without: refs(stricter.without) } : stricter };
};

/** Returns the orders that a procuração's own rules cover, and that its grantors could not sign on its date. */
const beyondGrantors = (compiled: Compiled, instrument: Instrument, own: readonly Clause[]): Reach[] => {
  const { grantedBy, grantorsConfirmed } = instrument;
  const at = grantedAt(instrument);
  const { officers, byLaws } = compiled.grantorRules();
  if (!grantedBy || grantorsConfirmed || !areKnown(officers, grantedBy, at)) return [];

  const rules = [...byLaws.rules, ...own.map(({ rule }) => rule)];
  const whole = { ...officers, ...byLaws, rules, at, requiresChannelAccess: false };
  const input = { ...whole, act: { power: '*', amountCents: null, channel: 'any' } };
  const exceptPowers = namedPowers([input]);

  const kinds = [...actsOf([input])].map(({ kind, act }) => ({
    kind,
    isBeyond: !suffice(officers, grantedBy, { at, act, ...byLaws, holds: true }),
  }));
  const byScope = Map.groupBy(kinds, ({ kind }) => JSON.stringify([kind.power, kind.channel, kind.product]));

  const reaches = [...byScope.values()].flatMap((same) => {
    const beyond = same.filter(({ isBeyond }) => isBeyond).map(({ kind }) => kind);
    const parts =
      beyond.length === same.length
        ? [{ ...beyond[0], amount: null }]
        : beyond.filter(({ amount }) => amount);

    return parts.map(
      ({ power, channel, product, amount }): Reach => ({
        ...(power ? { power } : { power: '*', exceptPowers }),
        ...(channel && { channels: [channel] }),
        ...(product && { products: [product] }),
        ...(amount && {
          band: { minCents: amount.from, maxCents: amount.upTo === null ? null : amount.upTo + 1 },
        }),
      }),
    );
  });
  return reaches.filter((reach) => own.some(({ rule }) => overlaps(rule, reach)));
};

export const twoReadingDoubts = ({ company, compiled: compile }: Examined): Doubt[] => {
  const { rules = [], instruments = [], cnpj } = company;
  if (rules.filter(isInferred).length < 2) return [];

  const compiled = compile();
  const all = clausesOf(compiled).filter(({ written }) => !isOfHeadOffice(written));
  const byLaws = all.filter(({ rule }) => !rule.under);
  const wording = [...new Set(byLaws.map(({ written }) => written))];
  if (byLaws.length === 0) return [];

  // A doubt holds for past days too, so no part of a rule's term counts as over.
  const source: Source = {
    company,
    compiled,
    implied: impliedActsOf(),
    acts: powers.map(({ key }) => key),
    actsWithoutAmount: powers.filter((power) => !hasAmount(power)).map(({ key }) => key),
    now: Number.NEGATIVE_INFINITY,
  };
  const { stricter } = convertByLaws(source, byLaws, false);

  const ofRules = [...Map.groupBy(stricter.keys(), positionOf)].map(([position, clauses]): Doubt => {
    const waits = clauses.flatMap((own) =>
      (stricter.get(own) ?? []).map((one) => waitOf(compiled, own, one)),
    );
    return {
      code: 'two_readings',
      path: ['rules', position],
      sentence: sentences.two_readings(cnpj, position),
      confirmation: confirmationOf(rules[position], wording),
      span: hullOf(waits.map(({ reach }) => spanOf(reach))),
      waits,
    };
  });

  const ofGrants = instruments.flatMap((instrument, position): Doubt[] => {
    const own = all.filter(({ written, rule }) => rule.under && written.instrument === instrument.id);
    const reaches =
      instrument.kind === 'procuracao' && own.length > 0 ? beyondGrantors(compiled, instrument, own) : [];
    if (reaches.length === 0) return [];

    return [
      {
        code: 'two_readings',
        path: ['instruments', position],
        sentence: sentences.two_readings(cnpj),
        confirmation: confirmationOf(instrument, [...wording, ...own.map(({ written }) => written)]),
        span: hullOf(own.map(({ rule }) => spanOf(rule))),
        waits: reaches.map((reach) => ({
          kind: 'acts',
          reach,
          instrument: position,
          stricter: { byLaws: true },
        })),
      },
    ];
  });
  return [...ofRules, ...ofGrants];
};
