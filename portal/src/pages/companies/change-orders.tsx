import { Link } from '@tanstack/react-router';
import type { MandateChange } from '../../../../src/client/openapi.ts';
import { money, quantity } from '../../../../src/shared/wording/formats.ts';
import { given } from '../../../../src/shared/wording/mandates.ts';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import type { Tone } from '../../words/order-state.ts';
import { Row } from './change-parts.tsx';

type Order = NonNullable<MandateChange['affectedOrders']>['items'][number];

/** The gravest effects come first. */
const effects: Record<Order['effect'], [Tone, string]> = {
  completed: ['warn', 'Fica assinada, com as assinaturas já dadas'],
  signature_counts: ['warn', 'Uma assinatura antiga passa a valer'],
  contradiction_lifted: ['warn', 'Já assinada: deixa de estar contestada'],
  contradicted: ['bad', 'Já assinada: fica contestada pelo cadastro'],
  death_noted: ['bad', 'Já assinada: passa a avisar que uma parte faleceu'],
  signature_lost: ['bad', 'Uma assinatura deixa de valer'],
  quorum_lost: ['bad', 'Fica suspensa, sem perder as assinaturas'],
  quorum_gained: ['warn', 'Volta a ter quórum'],
  fewer_signers: ['warn', 'Passa a exigir menos assinaturas'],
  more_signers: ['off', 'Passa a exigir mais assinaturas'],
  other_signers: ['off', 'Muda quem pode assinar'],
  decided_again: ['off', 'Será conferida de novo'],
};

const rankOf = ({ effect }: Order): number => Object.keys(effects).indexOf(effect);

/** Lists the open and signed orders that approving a change affects. */
export const AffectedOrders = ({ change }: { change: MandateChange }) => {
  const { affectedOrders, openOrders, subjects, names } = change;
  const { total = 0, items = [], isWhole = true } = affectedOrders ?? {};
  if (total === 0 && isWhole)
    return (
      openOrders.total > 0 && (
        <p className="soft">Nas ordens abertas, não muda quem pode assinar hoje sem revisão.</p>
      )
    );

  const nameOf = ({ requester, contractId, power, amountCents }: Order): string =>
    given([
      requester !== subjects.join() && requester,
      contractId ?? names[power] ?? power,
      amountCents !== null && money(amountCents),
    ]).join(' · ');

  return (
    <Section title="Ordens afetadas">
      <ul>
        {items
          .toSorted((one, other) => rankOf(one) - rankOf(other))
          .map((order) => {
            const [tone, words] = effects[order.effect];
            const link = (
              <Link to="/ordens/$orderKey" params={{ orderKey: order.orderKey }}>
                {nameOf(order)}
              </Link>
            );
            return (
              <Row key={order.orderKey} subject={link}>
                <StateWord tone={tone}>{words}</StateWord>
              </Row>
            );
          })}
      </ul>
      {total > items.length && (
        <p>
          {quantity(total - items.length, 'ordem afetada', 'ordens afetadas')} em áreas que você não pode ver.
        </p>
      )}
      {!isWhole && (
        <p>
          Ordens mais antigas, ou que dependem de um parceiro fora do ar, só serão conferidas depois da
          aprovação.
        </p>
      )}
    </Section>
  );
};
