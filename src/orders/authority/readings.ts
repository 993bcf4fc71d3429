import type { readPowersAsKnown } from '../../mandates/mandates.ts';
import type { CompanyPowers } from '../../partners/partners.ts';
import type { PersonIds } from '../../platform/privacy/person-ids.ts';
import type { QuorumInput, QuorumOutput, Reservation } from '../../quorum/contract.ts';
import { namesIn } from '../../quorum/quorum.ts';
import type { ApprovalUse } from '../decide/approval-ceilings.ts';
import type { Reading } from '../decide/powers.ts';
import { companyInput } from '../decide/quorum-input.ts';
import type { OrderTerms } from '../model.ts';

export type KnownPowers = NonNullable<Awaited<ReturnType<typeof readPowersAsKnown>>>;
export type Decide = (input: QuorumInput) => Promise<QuorumOutput>;

/** The act for which signing authority is checked: a company, a power and an amount. */
export type AskedAct = { company: string; power: string; amountCents: number };

/**
 * A platform and product on which the act may have been signed. A mandate's rules can depend on both, but a
 * signed PDF states neither.
 */
export type Setting = { platform: string; product: string | null };

/** A placeholder for every platform that no clause names. It cannot collide with a valid key. */
const otherPlatform = '(other)';

/** Returns every combination of platform and product that the mandates distinguish. */
export const settingsOf = (known: readonly KnownPowers[]): Setting[] => {
  const named = (key: 'channels' | 'products'): string[] =>
    namesIn(
      known.map(({ powers }) => powers),
      [key],
    );
  const products = [null, ...named('products')];
  return [otherPlatform, ...named('channels')].flatMap((platform) =>
    products.map((product) => ({ platform, product })),
  );
};

type Limitable = { reservations?: readonly Reservation[] | undefined };

const withUnknownUse = <Holder extends Limitable>(holder: Holder): Holder => {
  const doubts = (holder.reservations ?? []).flatMap((one): Reservation[] => {
    if (one.kind !== 'period_limit') return [];
    const { kind: _kind, maxCents: _max, usedCents: _used, period: _period, text: _text, ...scope } = one;
    return [{ kind: 'other', ...scope }];
  });
  return doubts.length > 0
    ? { ...holder, reservations: [...(holder.reservations ?? []), ...doubts] }
    : holder;
};

/**
 * Marks everyone who has a spending limit per period as uncertain. Acts signed without a Lastro order are not
 * recorded, so the remaining amount is unknown.
 */
export const withPeriodLimitsInDoubt = (powers: CompanyPowers): CompanyPowers => ({
  ...powers,
  representatives: powers.representatives.map(withUnknownUse),
  groups: powers.groups.map((group) => ({ ...group, members: group.members.map(withUnknownUse) })),
});

/** The retention and notification settings are omitted, because they do not affect a decision. */
const terms = { consultsPowers: true, requiresRegistry: false } as OrderTerms;

type Facts = Pick<KnownPowers, 'powers' | 'contacts'> & { at: Date; approvalUses: readonly ApprovalUse[] };

/** Decides an act at one instant as an order would, without any reviewer's answer. */
export const readingOf = async (
  { decide, idOf }: { decide: Decide; idOf: PersonIds },
  { company, power, amountCents, platform, product }: AskedAct & Setting,
  { powers, contacts, at, approvalUses }: Facts,
): Promise<Reading> => {
  const requester = { type: 'company', document: company } as const;
  const input = companyInput(
    {
      orderKey: '',
      request: { platform, power, amountCents, requester, guarantors: [] },
      terms: { ...terms, product },
      party: { ...requester, index: 0, role: 'requester' },
      at,
      settlements: [],
      uses: [],
      approvalUses,
      idOf,
    },
    powers,
    null,
    new Map(contacts.map((contact) => [contact.document, contact])),
  );
  return { input, output: await decide(input) };
};
