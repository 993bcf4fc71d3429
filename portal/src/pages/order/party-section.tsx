import type { Order, OrderParty } from '../../../../src/client/openapi.ts';
import { isRenewal } from '../../../../src/shared/wording/renewals.ts';
import { CopyExplanation, NotifyCompany } from '../../parts/notify-company.tsx';
import { partyTitle, reservationNotes } from '../../parts/people.tsx';
import { Section } from '../../parts/section.tsx';
import { Table } from '../../parts/table.tsx';
import { remedyText } from '../../words/decision.ts';
import { refusingRule } from '../../words/order-state.ts';
import { partyName } from '../../words/words.ts';
import { ElectionLink, MandateLink } from './company-links.tsx';
import { Grounds } from './grounds.tsx';
import { PartyQuorum } from './party-quorum.tsx';
import styles from './people.module.css';
import { Person, Signers } from './people.tsx';

type Props = { order: Order; party: OrderParty };

/** Explains a party's decision: its rule or its impediments, the source of its powers, and its reviews. */
export const PartySection = ({ order, party }: Props) => (
  <>
    {order.presentation.signable ? <Rule party={party} /> : <Standing order={order} party={party} />}
    <Grounds party={party} />
    {party.presentation.reviews.length > 0 && (
      <Section title="Revisão e aprovações">
        {party.presentation.reviews.map((text) => (
          <p key={text}>{text}</p>
        ))}
      </Section>
    )}
  </>
);

const Rule = ({ party }: { party: OrderParty }) => {
  const { rule, restrictions = [], spouseNote, powersEnd } = party.presentation;
  const sentences = [rule, ...restrictions.map(({ text }) => text), spouseNote, powersEnd?.text].filter(
    Boolean,
  );
  if (sentences.length === 0) return null;

  return (
    <Section title={party.role === 'guarantor' ? `Regra: ${partyName(party)}` : 'Regra'}>
      <p className="soft">{sentences.join(' ')}</p>
    </Section>
  );
};

/** The people of an order that may not be signed now: who signed, or what prevents it and what would fix it. */
const Standing = ({ order, party }: Props) => {
  const { people, remedies, rule, spouseNote, headline, verdict, restrictions = [] } = party.presentation;
  const isSaid = (text: string): boolean =>
    [order.presentation.headline, ...order.presentation.details, ...refusingRule(order)].some((line) =>
      line.includes(text),
    );
  const unsaid = [
    verdict !== 'quorum' && headline.replace(/\.?$/, '.'),
    rule,
    ...restrictions.map(({ text }) => text),
    spouseNote,
  ].filter((text) => text && !isSaid(text.slice(0, -1)));
  if (people.length + unsaid.length === 0) return null;
  // A remedy is a set of steps that would give the party a quorum. If each remedy concerns one person, it is
  // shown in that person's row. Otherwise the remedies get their own table.
  const isOneEach =
    remedies.length > 0 &&
    remedies.every(({ steps }) => steps.every(({ person }) => person && person === steps[0]?.person));
  const needsElection = remedies.some(({ steps }) => steps.some(({ text }) => isRenewal(text)));
  const election = needsElection && <ElectionLink cnpj={party.document} />;
  const hasButton =
    party === (order.parties.find((one) => one.presentation.remedies.length > 0) ?? order.parties[0]);
  return (
    <>
      <Section
        title={partyTitle(party)}
        aside={
          hasButton ? (
            <div className="actions">
              {party.presentation.remedies.length > 0 && <CopyExplanation order={order} />}
              <NotifyCompany order={order} variant="default" size="xs" />
              {isOneEach && election}
            </div>
          ) : (
            party.role === 'guarantor' && party.type === 'company' && <MandateLink cnpj={party.document} />
          )
        }
      >
        {unsaid.length > 0 && <p className="soft">{unsaid.join(' ')}</p>}
        {order.state === 'not_tracked' && <PartyQuorum party={party} />}
        {isOneEach && remedies.length > 1 && <p className="soft">Basta resolver um destes impedimentos.</p>}
        {people.length > 0 &&
          (isOneEach ? <Impediments order={order} party={party} /> : <Signers order={order} party={party} />)}
      </Section>
      {remedies.length > 0 && !isOneEach && (
        <Section
          title={remedies.length === 1 ? 'O que resolve' : 'Basta um destes caminhos'}
          aside={election}
        >
          <Table
            className={`${styles.explained} stacked`}
            items={remedies}
            keyOf={remedyText}
            columns={[
              { name: 'O que fazer', of: remedyText },
              { name: 'Resultado', of: ({ outcome }) => outcome },
            ]}
          />
        </Section>
      )}
    </>
  );
};

/** A table of a party's people: what prevents each from signing, and what would let them sign. */
const Impediments = ({ order, party }: Props) => (
  <Table
    className={`${styles.explained} ${styles.impediments} stacked`}
    label={partyTitle(party)}
    items={party.presentation.people}
    keyOf={({ id }) => id}
    columns={[
      {
        name: party.type === 'person' ? 'Pessoa' : 'Representante',
        of: (person) => <Person order={order} party={party} person={person} />,
      },
      { name: 'Situação', of: ({ id, notes }) => [...notes, ...reservationNotes(party, id)].join('. ') },
      {
        name: 'O que resolve',
        of: ({ id }) =>
          party.presentation.remedies
            .filter(({ steps }) => steps[0]?.person === id)
            .map(remedyText)
            .join('; ou '),
      },
    ]}
  />
);
