import { Link } from '@tanstack/react-router';
import type { Order } from '../../../../src/client/openapi.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Notice } from '../../parts/notice.tsx';
import { together } from '../../words/decision.ts';

/** Warns that a change that awaits approval would take a power from a signer of an open order. */
export const PendingChanges = ({
  order: { orderKey, signingState },
  uncached = false,
}: {
  order: Order;
  uncached?: boolean;
}) => {
  const isOpen = signingState === 'awaiting_signatures';
  const { data, error } = useApiQuery('GET /v1/orders/{orderKey}/pending-changes', {
    path: { orderKey },
    when: isOpen,
    uncached,
    // A proposal changes no order, so no event announces it.
    again: () => 30_000,
  });

  if (!isOpen) return null;
  if (error)
    return <Notice tone="warn" title="Não foi possível conferir se há alteração pendente no cadastro" />;
  if (!data?.items.length) return null;

  const names = new Set(
    data.items.flatMap(({ people }) => people.map(({ name }) => name ?? 'pessoa sem nome')),
  );
  const changes = data.items.flatMap(({ change }) => change ?? []);
  return (
    <Notice tone="warn" title={`Uma alteração pendente tira poderes de ${together([...names])}`}>
      <p>
        {data.awaitPendingChanges
          ? 'Quem perde poderes fica com a assinatura a confirmar até a decisão. Os demais podem concluir a ordem.'
          : 'Se a perda tem data anterior à assinatura, esta fica a confirmar até a decisão. Os demais podem concluir a ordem.'}
      </p>
      {changes.map(({ id, reason }) => (
        <Link key={id} to="/empresas/alteracoes/$changeId" params={{ changeId: id }} className="link">
          Ver a alteração: {reason}
        </Link>
      ))}
    </Notice>
  );
};
