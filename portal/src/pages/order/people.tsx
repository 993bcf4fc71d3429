import type { Order, OrderParty, PresentedPerson } from '../../../../src/client/openapi.ts';
import { rejectionWords } from '../../../../src/shared/wording/history.ts';
import { date, instantInWords } from '../../format.ts';
import { reservationNotes, StandingGlyph } from '../../parts/people.tsx';
import { Glyph } from '../../parts/state.tsx';
import { unbroken } from '../../parts/unbroken.tsx';
import { partyName } from '../../words/words.ts';
import { InvitationLine, useInvitations } from './invitation.tsx';
import styles from './people.module.css';
import { asksSigners, signatureOf } from './who-signs.ts';

type Props = { order: Order; party: OrderParty };

/** Whether a person's signature can still help. The server lists at most five of the ways to complete a party. */
export const isAwaited = ({ signing, parties }: Order, id: string, party?: OrderParty): boolean =>
  signing?.missing.some(
    (one) =>
      (!party || parties[one.party] === party) && (one.anyOf.length >= 5 || one.anyOf.flat().includes(id)),
  ) ?? false;

const situationOf = ({ order, party }: Props, { id, standing, notes }: PresentedPerson): string => {
  const signature = signatureOf(order, party, id);
  if (signature?.reason === 'unconfirmed') return 'Assinou; falta confirmar os poderes';
  if (signature?.reason) return `Assinou, mas não conta: ${rejectionWords[signature.reason]}`;
  if (signature?.signedOn)
    return `Assinou ${signature.onPaper ? 'em papel, ' : ''}em ${date(signature.signedOn)}`;
  if (signature) return `Assinou ${instantInWords(signature.signedAt)}`;
  if (standing !== 'signs' || order.state === 'not_tracked') return notes.join('. ');
  if (order.presentation.signable)
    return isAwaited(order, id, party)
      ? ['Ainda não assinou', ...notes].join('. ')
      : 'Não precisa mais assinar';
  if (order.signingState === 'signed') return 'A assinatura não foi necessária';
  if (order.hold) return 'Aguarda a ordem reabrir';
  return order.signing ? 'Podia assinar na data da decisão' : 'Sem impedimento';
};

/** Only a signature that counts gets the green tick in an order that tracks signatures. */
export const SignatureGlyph = ({ order, party, person }: Props & { person: PresentedPerson }) => {
  const signature = signatureOf(order, party, person.id);
  if (signature?.counts) return <Glyph tone="good" label="Assinou" />;
  if (signature?.reason === 'unconfirmed') return <Glyph tone="warn" label="Assinatura a confirmar" />;

  const isTracked = order.signing && order.state !== 'not_tracked';
  if (!isTracked || !['signs', 'eligible'].includes(person.standing)) {
    return <StandingGlyph person={person} signable={asksSigners(order)} />;
  }

  const isAsked = person.standing === 'signs' && isAwaited(order, person.id, party);
  return <Glyph tone={isAsked ? 'run' : 'off'} label={isAsked ? 'Ainda não assinou' : 'Não assinou'} />;
};

export const Person = ({ order, party, person }: Props & { person: PresentedPerson }) => (
  <div className={styles.person}>
    <SignatureGlyph order={order} party={party} person={person} />
    <span>
      <strong>{unbroken(person.name)}</strong> <small>{person.capacity}</small>
    </span>
  </div>
);

/** A party's people, each with the state of their signature. Those who were asked to sign come first. */
export const Signers = ({ order, party }: Props) => {
  const rank = ({ standing }: PresentedPerson): number => (standing === 'signs' ? 0 : 1);
  const people = party.presentation.people.toSorted((one, other) => rank(one) - rank(other));
  const invitations = useInvitations(order).filter(({ person }) =>
    order.state === 'not_tracked'
      ? people.some(({ id, standing }) => id === person && standing === 'signs')
      : isAwaited(order, person, party),
  );

  return (
    <ul className={styles.signers} aria-label={`Assinaturas por ${partyName(party)}`}>
      {people.map((person) => (
        <li key={person.id}>
          <Person order={order} party={party} person={person} />
          <span className="soft">
            {unbroken(
              [situationOf({ order, party }, person), ...reservationNotes(party, person.id)].join('. '),
            )}
          </span>
          {invitations
            .filter((one) => one.person === person.id)
            .map((invitation) => (
              <InvitationLine key={person.id} {...{ order, party, person, invitation }} />
            ))}
        </li>
      ))}
    </ul>
  );
};
