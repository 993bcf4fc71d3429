import { Link } from '@tanstack/react-router';
import type { MandateChange } from '../../../../src/client/openapi.ts';
import { count, counted, money } from '../../format.ts';
import { Section } from '../../parts/section.tsx';
import { Table } from '../../parts/table.tsx';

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
              of: ({ orderKey, requester, contractId }) => (
                <Link to="/ordens/$orderKey" params={{ orderKey }}>
                  {[requester, contractId].filter(Boolean).join(', ') || orderKey}
                </Link>
              ),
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
