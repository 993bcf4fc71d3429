import { Link } from '@tanstack/react-router';
import type { MandateChange } from '../../../../src/client/openapi.ts';
import { money } from '../../../../src/shared/wording/formats.ts';
import { count, counted } from '../../format.ts';
import { Notice } from '../../parts/notice.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';

type Named = { orderKey: string; requester: string | null; contractId: string | null };

const OrderLink = ({ orderKey, requester, contractId }: Named) => (
  <Link to="/ordens/$orderKey" params={{ orderKey }}>
    {[requester, contractId].filter(Boolean).join(', ') || orderKey}
  </Link>
);

const effects = {
  completed: { tone: 'warn', word: 'Uma assinatura antiga passa a valer, e a ordem fica assinada' },
  signature_counts: { tone: 'warn', word: 'Uma assinatura antiga passa a valer' },
  signature_lost: { tone: 'bad', word: 'Uma assinatura deixa de valer' },
  contradicted: { tone: 'bad', word: 'Já assinada: fica marcada como contestada pelo cadastro' },
  contradiction_lifted: { tone: 'off', word: 'Deixa de estar contestada pelo cadastro' },
} as const;

/** Says that a correction changes the past, and lists the orders whose signatures it affects. */
export const CorrectedOrders = ({
  change: { isCorrection, status, correctedOrders },
}: {
  change: MandateChange;
}) => {
  if (!isCorrection || status !== 'pending') return null;

  const { total, items } = correctedOrders;
  return (
    <Section title="Correção de erro: vale desde a data do documento">
      <p className="soft">
        As declarações “como se sabe hoje” mudam também para dias passados. O histórico e os certificados
        ficam como estão.
        {total === 0 && ' Nenhuma assinatura já dada é afetada.'}
      </p>
      {items.length > 0 && (
        <Table
          label="Ordens afetadas pela correção"
          className="mandate stacked"
          items={items}
          keyOf={({ orderKey, effect }) => `${orderKey} ${effect}`}
          columns={[
            { name: 'Ordem', of: (order) => <OrderLink {...order} /> },
            { name: 'Valor', of: ({ amountCents }) => (amountCents === null ? '' : money(amountCents)) },
            {
              name: 'Efeito',
              of: ({ effect }) => <StateWord tone={effects[effect].tone}>{effects[effect].word}</StateWord>,
            },
          ]}
        />
      )}
      {total > items.length && (
        <Notice
          tone="warn"
          title={`${counted(total - items.length, 'ordem afetada não aparece', 'ordens afetadas não aparecem')} nesta lista`}
        />
      )}
    </Section>
  );
};

/** Lists the open orders that will be re-evaluated once a mandate change is approved. */
export const OpenOrders = ({
  openOrders: { total, items },
  names,
}: Pick<MandateChange, 'openOrders' | 'names'>) => {
  if (total === 0) return null;
  const unlisted = total - items.length;
  return (
    <Section
      title={`${counted(total, 'ordem aberta será conferida', 'ordens abertas serão conferidas')} de novo`}
    >
      <p className="soft">
        A que ficar sem quórum é suspensa, sem perder as assinaturas, e reabre se o cadastro for corrigido.
      </p>
      {items.length > 0 && (
        <Table
          label="Ordens abertas"
          items={items}
          keyOf={({ orderKey }) => orderKey}
          columns={[
            {
              name: 'Ordem',
              of: (order) => <OrderLink {...order} />,
            },
            { name: 'Ato', className: 'wide-only', of: ({ power }) => names[power] ?? power },
            {
              name: 'Valor',
              className: 'number',
              of: ({ amountCents }) => (amountCents === null ? '' : money(amountCents)),
            },
            { name: 'Assinaturas', className: 'number', of: ({ signatures }) => count(signatures) },
          ]}
        />
      )}
      {unlisted > 0 && (
        <p className="soft">
          {counted(unlisted, 'ordem não aparece', 'ordens não aparecem')} aqui: a lista mostra só as mais
          recentes das áreas que você pode ver.
        </p>
      )}
    </Section>
  );
};
