import type { CompanyPowers } from '../../../partners/contract.ts';
import type { Membership, Reservation } from '../../../quorum/contract.ts';
import type { Content } from '../schema.ts';

/** An order for `act` is also one for `also`. If `isConditional`, only when it secures somebody else's debt. */
export type ImpliedAct = { act: string; also: string; isConditional: boolean };

const [guarantee, encumbrance] = ['sign_guarantee', 'encumber_real_estate'];

const builtIn: ImpliedAct[] = [
  { act: 'issue_credit_note', also: 'sign_credit_contract', isConditional: false },
  { act: encumbrance, also: guarantee, isConditional: true },
];

/** Returns what each act also is, directly or through another act, by law and by the installation's `alsoIs`. */
export const impliedActsOf = (powers: readonly Content<'powers'>[] = []): ImpliedAct[] => {
  const direct = [
    ...powers.flatMap(({ key, alsoIs = [] }) =>
      alsoIs.map((also) => ({ act: key, also, isConditional: false })),
    ),
    ...builtIn,
  ];
  const all = new Map(direct.toReversed().map((one) => [`${one.act} ${one.also}`, one]));
  for (const { act, also, isConditional } of all.values())
    for (const next of direct)
      if (next.act === also && !all.has(`${act} ${next.also}`))
        all.set(`${act} ${next.also}`, {
          act,
          also: next.also,
          isConditional: isConditional || next.isConditional,
        });
  return [...all.values()].filter(({ act, also }) => act !== also);
};

/** Facts with this prefix are questions for a reviewer, which no rule of the record states. */
export const questionPrefix = 'revisao:';

export const isQuestion = (fact: string): boolean => fact.includes(questionPrefix);

/** The question whether a record is right as it is written. The doubt's confirmation follows. */
export const doubtPrefix = `${questionPrefix}duvida-`;

export const ownDebt = {
  id: `${questionPrefix}divida-propria`,
  text: 'confirmação de que o imóvel garante dívida da própria empresa, e não de terceiro',
};

export const unassignedQuotas = {
  id: `${questionPrefix}quotas-sem-titular`,
  text: 'confirmação de que as quotas sem titular no cadastro não exigem outra assinatura, como a do espólio ou a do comprador',
};

/**
 * Whether `fact` identifies this review question: may the remaining partners sign without the new holder of a departed
 * partner's quotas?
 */
export const isAboutQuotas = (fact: string): boolean => fact.includes(unassignedQuotas.id);

/** Whether a fact is the question whether those who granted a procuração could do so. */
export const isAboutGrantors = (fact: string): boolean =>
  isQuestion(fact) && !fact.endsWith(ownDebt.id) && !isAboutQuotas(fact);

const suspendedForOthers = 'Não pode prestar garantia por dívida de terceiro.';

/** Returns the acts that are also one of these powers, and are not among them. */
export const actsImplying = (implied: readonly ImpliedAct[], powers: readonly string[] = []): ImpliedAct[] =>
  implied.filter(({ act, also }) => powers.includes(also) && !powers.includes(act));

/** Extends a grant's suspensions and limits to the acts that imply theirs. Earlier entries keep their positions. */
export const withImpliedActs = (
  reservations: readonly Reservation[],
  implied: readonly ImpliedAct[],
): Reservation[] => {
  const doubts: Reservation[] = [];
  const extended = reservations.map((reservation) => {
    const { kind, powers } = reservation;
    const acts = actsImplying(implied, powers);
    const doubtful = acts.filter(({ isConditional }) => isConditional && kind === 'suspended');
    if (doubtful.length > 0)
      doubts.push({ kind: 'other', text: suspendedForOthers, powers: doubtful.map(({ act }) => act) });

    const added = acts.filter((one) => !doubtful.includes(one)).map(({ act }) => act);
    return added.length > 0
      ? { ...reservation, powers: [...new Set([...(powers ?? []), ...added])] }
      : reservation;
  });
  return [...extended, ...doubts];
};

type Powers = Pick<CompanyPowers, 'groups' | 'representatives' | 'facts' | 'approvals'>;

/** Settles whose debt a mortgage secures. It is a guarantee only if the debt is somebody else's. */
export const withDebtor = <Given extends Powers>(powers: Given, debtor: 'self' | 'other'): Given => {
  const holds = debtor === 'self';
  const settled = (one: Reservation): Reservation[] => {
    if (one.kind !== 'other' || one.text !== suspendedForOthers) return [one];
    return holds ? [] : [{ kind: 'suspended', powers: one.powers }];
  };
  const certain = <Holder extends Pick<Membership, 'reservations'>>(holder: Holder): Holder => ({
    ...holder,
    ...(holder.reservations && { reservations: holder.reservations.flatMap(settled) }),
  });

  return {
    ...powers,
    representatives: powers.representatives.map(certain),
    groups: powers.groups.map((group) => ({ ...group, members: group.members.map(certain) })),
    facts: powers.facts?.map((fact) => (fact.id.endsWith(ownDebt.id) ? { ...fact, holds } : fact)),
  };
};

/** If the guarantee that a guarantor gives is a mortgage, the approvals of guarantees cover it. */
export const asGuarantor = <Given extends Powers>(powers: Given): Given => ({
  ...withDebtor(powers, 'other'),
  approvals: powers.approvals?.map((approval) =>
    approval.powers?.includes(guarantee)
      ? { ...approval, powers: [...approval.powers, encumbrance] }
      : approval,
  ),
});
