// A change of champion in Portuguese, for the portal and for alerts.

import { timeInBrazil } from '../../shared/brazil-time.ts';
import { quantity } from '../../shared/wording/formats.ts';
import type { Callers } from '../gate/callers.ts';
import type { AucComparison } from '../gate/comparisons.ts';
import { decimal, formatInteger, percent } from '../wording.ts';

const refusalWords = ({ requests, refused, unknown, lastRefusedAt, ruleFields }: Callers): string[] => {
  if (requests === 0) {
    return ['Não há pedidos com que conferir.'];
  }

  const recent = quantity(requests, 'pedido recente', 'pedidos recentes');
  const sentences: string[] = [];
  if (lastRefusedAt !== null) {
    const last = timeInBrazil(new Date(lastRefusedAt));
    const how = ruleFields.length > 0 ? 'ou os encaminharia a uma pessoa' : 'com o erro 422';
    sentences.push(
      `Ela rejeitaria ${formatInteger(refused)} de ${recent} (${percent(refused / requests)}), ${how}; o último é de ${last}.`,
    );
  }
  if (unknown > 0) {
    sentences.push(`Em ${formatInteger(unknown)} de ${recent}, não há registro do que mais foi enviado.`);
  }
  return sentences.length > 0 ? sentences : [`Conferido em ${recent}: nenhum seria rejeitado.`];
};

/** Empty if callers need change nothing. */
export const callerWords = (callers: Callers): string[] => {
  const { features } = callers;
  const variables = [...callers.variables, ...callers.ruleFields];
  const sentences: string[] = [];
  if (variables.length > 0) {
    sentences.push(`Esta versão exige que os pedidos enviem também: ${variables.join(', ')}.`);
  }
  if (features.length > 0) {
    sentences.push(
      `Esta versão calcula ${features.join(', ')}: os pedidos enviam customer ou os valores, nunca ambos.`,
    );
  }
  return sentences.length === 0 ? [] : [...sentences, ...refusalWords(callers)];
};

export const comparisonWords = ({ auc, championAuc, champion, error }: AucComparison): string =>
  `AUC de ${decimal(auc, 3)}, contra ${decimal(championAuc, 3)} da versão ${champion} (± ${decimal(error, 3)}), nos mesmos contratos, fora do treino de ambas.`;
