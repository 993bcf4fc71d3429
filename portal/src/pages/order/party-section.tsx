import type { Order, OrderParty, PresentedPerson } from '../../../../src/client/openapi.ts';
import { rejectionWords } from '../../../../src/shared/wording/history.ts';
import { date, instantInWords } from '../../format.ts';
import { CopyExplanation, NotifyCompany } from '../../parts/notify-company.tsx';
import { StandingGlyph } from '../../parts/people.tsx';
import { Section } from '../../parts/section.tsx';
import { Glyph } from '../../parts/state.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { remedyText } from '../../words/decision.ts';
import { partyName } from '../../words/words.ts';
import { Combinations } from '../companies/signing-table.tsx';
import { combinationLines } from '../companies/words/combinations.ts';
import { MandateLink } from './company-links.tsx';
import { Grounds } from './grounds.tsx';
import './party-section.css';

/** Maximum number of signer combinations shown as columns. More are stated as a rule, such as "dois entre…". */
const maxOptions = 3;

type Props = { order: Order; party: OrderParty };

const namedCombinations = ({ people, presentation }: OrderParty): string[][] =>
  presentation.combinations.map((combination) =>
    combination.people.map((id) => people.find((person) => person.id === id)?.name ?? 'pessoa sem nome'),
  );

/** Returns "Assinam dois entre…" in place of a headline that only counts the combinations, if one line covers them all. */
export const withRuleHeadline = (title: string, { parties: [party, another] }: Order): string => {
  if (!party || another || !/^Há [\d.]+ combinações que podem assinar$/.test(title)) return title;

  const [line] = combinationLines(namedCombinations(party));
  return line?.covers === party.presentation.combinationsTotal ? `Podem assinar: ${line.text}` : title;
};

/** Whether a person's signature can still help. The server lists at most five of the ways to complete a party. */
export const isAwaited = ({ signing, parties }: Order, id: string, party?: OrderParty): boolean =>
  signing?.missing.some(
    (one) =>
      (!party || parties[one.party] === party) && (one.anyOf.length >= 5 || one.anyOf.flat().includes(id)),
  ) ?? false;

const signatureOf = ({ signing }: Order, id: string) => {
  const own = signing?.signatures.filter(({ person }) => person === id) ?? [];
  return own.find(({ counts }) => counts) ?? own.at(-1);
};

const situationOf = ({ order, party }: Props, { id, standing, notes }: PresentedPerson): string => {
  const signature = signatureOf(order, id);
  if (signature?.reason === 'unconfirmed') return 'Assinou; falta confirmar os poderes';
  if (signature?.reason) return `Assinou, mas não conta: ${rejectionWords[signature.reason]}`;
  if (signature?.signedOn)
    return `Assinou ${signature.onPaper ? 'em papel, ' : ''}em ${date(signature.signedOn)}`;
  if (signature) return `Assinou ${instantInWords(signature.signedAt)}`;
  if (standing !== 'signs') return notes.join('. ');
  if (order.presentation.signable)
    return isAwaited(order, id, party)
      ? ['Ainda não assinou', ...notes].join('. ')
      : 'Não precisa mais assinar';
  if (order.signingState === 'signed') return 'A assinatura não foi necessária';
  if (order.hold) return 'Aguarda a ordem reabrir';
  return order.signing ? 'Podia assinar na data da decisão' : 'Sem impedimento';
};

/** Only a signature that counts gets the green tick in an order that had a quorum. */
export const SignatureGlyph = ({ order, party, person }: Props & { person: PresentedPerson }) => {
  if (signatureOf(order, person.id)?.counts) return <Glyph tone="good" label="Assinou" />;
  if (!order.signing || !['signs', 'eligible'].includes(person.standing))
    return <StandingGlyph person={person} signable={order.presentation.signable} />;

  const isAsked = person.standing === 'signs' && isAwaited(order, person.id, party);
  return <Glyph tone={isAsked ? 'run' : 'off'} label={isAsked ? 'Ainda não assinou' : 'Não assinou'} />;
};

const nameColumn = ({ order, party }: Props): Column<PresentedPerson> => ({
  name: party.type === 'person' ? 'Pessoa' : 'Representante',
  of: (person) => (
    <div className="person">
      <SignatureGlyph order={order} party={party} person={person} />
      <span>
        {person.name} <small>{person.capacity}</small>
      </span>
    </div>
  ),
});

const titleOf = ({ order, party }: Props): string => {
  if (party.role === 'guarantor') return `${party.presentation.role}: ${partyName(party)}`;
  if (order.presentation.signable)
    return party.type === 'person' ? 'Quem assina' : 'Quem assina pela empresa';
  return party.type === 'person' ? 'Pessoas' : 'Representantes';
};

/** A party of an order: who signs with whom, or what prevents it and what would fix it. */
export const PartySection = ({ order, party }: Props) => {
  const {
    people,
    remedies,
    reviews,
    rule,
    spouseNote,
    headline,
    verdict,
    restrictions = [],
  } = party.presentation;
  const isSaid = (text: string): boolean =>
    [order.presentation.headline, ...order.presentation.details].some((line) => line.includes(text));
  const unsaid = [
    verdict !== 'quorum' && headline.replace(/\.?$/, '.'),
    rule,
    ...restrictions.map(({ text }) => text),
    spouseNote,
  ].filter((text) => text && !isSaid(text.slice(0, -1)));
  if (people.length + reviews.length + unsaid.length === 0) return null;
  // A remedy is a set of steps that would give the party a quorum. If each remedy concerns one person, it is
  // shown in that person's row. Otherwise the remedies get their own table.
  const isOneEach =
    remedies.length > 0 &&
    remedies.every(({ steps }) => steps.every(({ person }) => person && person === steps[0]?.person));
  const hasButton =
    !order.progress?.missingText &&
    party === (order.parties.find((one) => one.presentation.remedies.length > 0) ?? order.parties[0]);
  return (
    <>
      <Section
        title={titleOf({ order, party })}
        aside={
          hasButton ? (
            <div className="actions">
              {party.presentation.remedies.length > 0 && <CopyExplanation order={order} />}
              <NotifyCompany order={order} variant="default" size="xs" />
            </div>
          ) : (
            party.role === 'guarantor' && party.type === 'company' && <MandateLink cnpj={party.document} />
          )
        }
      >
        {unsaid.length > 0 && <p className="soft">{unsaid.join(' ')}</p>}
        {isOneEach && remedies.length > 1 && <p className="soft">Basta resolver um destes impedimentos.</p>}
        {people.length > 0 &&
          (isOneEach ? <Impediments order={order} party={party} /> : <Signers order={order} party={party} />)}
      </Section>
      {remedies.length > 0 && !isOneEach && (
        <Section title={remedies.length === 1 ? 'O que resolve' : 'Basta um destes caminhos'}>
          <Table
            className="ways-table stacked"
            items={remedies}
            keyOf={remedyText}
            columns={[
              { name: 'O que fazer', of: remedyText },
              { name: 'Resultado', of: ({ outcome }) => outcome },
            ]}
          />
        </Section>
      )}
      <Grounds party={party} />
      {reviews.length > 0 && (
        <Section title="Revisão e aprovações">
          {reviews.map((text) => (
            <p key={text}>{text}</p>
          ))}
        </Section>
      )}
    </>
  );
};

/** The table of a party's people, with a column for each combination that may sign. */
const Signers = ({ order, party }: Props) => {
  const { people, combinations, combinationsTotal } = party.presentation;
  const { signable } = order.presentation;
  const options = signable && combinationsTotal <= maxOptions ? combinations : [];

  return (
    <>
      {signable && combinationsTotal > maxOptions && (
        <Combinations
          sets={namedCombinations(party)}
          total={combinationsTotal}
          maxLines={combinations.length}
        />
      )}
      <Table
        className="signers"
        label={titleOf({ order, party })}
        items={people}
        keyOf={({ id }) => id}
        columns={[
          nameColumn({ order, party }),
          {
            name: party.type === 'person' ? 'Qualidade' : 'Grupo',
            className: 'group wide-only',
            of: ({ capacity }) => capacity,
          },
          { name: 'Situação', of: (person) => situationOf({ order, party }, person) },
          ...options.map(({ people: set }, index) => ({
            name: `Opção ${index + 1}`,
            head: (
              <>
                <span>Opção</span> {index + 1}
              </>
            ),
            className: 'option',
            of: ({ id, standing }: PresentedPerson) =>
              set.includes(id) ? (
                <span className="tick" role="img" aria-label="assina" />
              ) : (
                <span className="faint" aria-hidden>
                  {standing === 'signs' ? '–' : ''}
                </span>
              ),
          })),
        ]}
      />
    </>
  );
};

/** A table of a party's people: what prevents each from signing, and what would let them sign. */
const Impediments = ({ order, party }: Props) => (
  <Table
    className="impediments stacked"
    label={titleOf({ order, party })}
    items={party.presentation.people}
    keyOf={({ id }) => id}
    columns={[
      nameColumn({ order, party }),
      { name: 'Situação', of: ({ notes }) => notes.join('. ') },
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
