import { Link } from '@tanstack/react-router';
import type { AmountGroup, SigningInsight } from '../../../../src/client/openapi.ts';
import { count } from '../../format.ts';
import { Section } from '../../parts/section.tsx';
import { percent } from './period.ts';
import { Figure } from './signing.tsx';

/** The final states of an order. `view` is the order list's filter for that state. */
export const outcomes = [
  { state: 'signed', name: 'Assinadas', view: 'assinadas' },
  { state: 'withdrawn', name: 'Retiradas', view: 'retiradas' },
  { state: 'expired', name: 'Expiradas', view: 'expiradas' },
  { state: 'refused', name: 'Sem quórum', view: 'recusadas' },
] as const;

type Outcome = (typeof outcomes)[number]['state'];

/** An order whose signatures are not tracked is left out of the signed share, so that it does not count as unsigned. */
export const shareOf = (
  counts: Pick<AmountGroup, Outcome | 'orders' | 'notTracked'>,
  state: Outcome,
): string => {
  const orders = counts.orders - (state === 'signed' ? counts.notTracked : 0);
  return percent(orders > 0 ? counts[state] / orders : null);
};

export const Outcomes = ({
  signing: { total, from, to },
  area,
}: {
  signing: SigningInsight;
  area: string | undefined;
}) => {
  const others = outcomes.reduce((rest, { state }) => rest - total[state], total.orders - total.notTracked);

  return (
    <Section
      title="Como terminaram"
      aside={others > 0 && <small>mais {count(others)} em aberto ou sem decisão</small>}
    >
      <dl className="figures">
        {outcomes.map(({ state, name, view }) => (
          <Figure
            key={state}
            name={name}
            value={count(total[state])}
            about={
              total[state] > 0 && (
                <Link to="/ordens" search={{ visao: view, area, de: from, ate: to }} className="link">
                  {shareOf(total, state)} das ordens<span className="hidden">: {name}</span>
                </Link>
              )
            }
          />
        ))}
      </dl>
      {total.notTracked > 0 && (
        <p className="soft">
          <Link to="/ordens" search={{ visao: 'decididas', area, de: from, ate: to }} className="link">
            Só decididas, com quórum: {count(total.notTracked)}
          </Link>
          . Ficam fora do percentual de assinadas.
        </p>
      )}
    </Section>
  );
};
