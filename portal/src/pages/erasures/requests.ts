import type { ErasureRequest } from '../../../../src/client/openapi.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useDesk } from '../../session/session.tsx';
import type { State } from '../../words/order-state.ts';

/** An erasure or a hold is made on the command line, which sends the portal no event. */
export const everyHalfMinute = (): number => 30_000;

/** The requests that need the data protection officer. Nothing is asked for anybody else. */
export const useErasuresToRepeat = () => {
  const { may, person, expired } = useDesk();
  const query = useApiQuery('GET /v1/privacy/erasures', {
    when: !expired && may('privacy:read') && (person.areas?.includes('*') ?? false),
    again: everyHalfMinute,
  });
  return { query, toRepeat: query.data?.items.filter(({ state }) => state === 'to_repeat') ?? [] };
};

export const requestStates: Record<ErasureRequest['state'], State> = {
  to_repeat: { tone: 'warn', word: 'A repetir' },
  kept_in_part: { tone: 'off', word: 'Mantida em parte' },
  complete: { tone: 'good', word: 'Concluída' },
  repeated: { tone: 'off', word: 'Repetida em outro pedido' },
  ended: { tone: 'off', word: 'Reenvios aceitos' },
};

/** Why a request must be repeated, and what to do about it. */
export const causeWords: Record<ErasureRequest['repeatBecause'][number], { cause: string; advice: string }> =
  {
    to_do: {
      cause: 'Falta uma providência da operação',
      advice: 'Peça à operação que resolva o que falta, e repita a eliminação.',
    },
    hold_lifted: {
      cause: 'A guarda legal terminou',
      advice: 'Peça à operação que repita a eliminação, com o mesmo número de pedido.',
    },
    retention_ended: {
      cause: 'Um prazo de guarda terminou',
      advice: 'Peça à operação que repita a eliminação, com o mesmo número de pedido.',
    },
    stored_again: {
      cause: 'Chegaram dados novos',
      advice: 'Se a pessoa não tem um novo vínculo, peça à operação que repita a eliminação.',
    },
    unchecked: {
      cause: 'Houve carga sem conferência',
      advice: 'Peça à operação que repita a eliminação, com o mesmo número de pedido.',
    },
  };

export const causesOf = ({ repeatBecause }: ErasureRequest): string =>
  repeatBecause.map((cause) => causeWords[cause].cause).join(' · ');
