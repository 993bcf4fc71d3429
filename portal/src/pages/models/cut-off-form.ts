// What the user types for a new cut-off.

import type { Violation } from '../../api/problem.ts';

export type CutOffUnit = 'points' | 'approval';

/** The query of the preview. */
export type Wanted = { readonly cutOff: number } | { readonly approvalRate: number };

export const cutOffPointer = '/cutOff';

const mistake = (text: string): Violation => ({ pointer: cutOffPointer, text });

const readPoints = (text: string): Wanted | Violation => {
  const cutOff = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  return cutOff === 0 || (cutOff >= 100 && cutOff <= 2_000)
    ? { cutOff }
    : mistake('Escreva pontos inteiros, de 100 a 2000, ou 0 para aprovar qualquer pontuação.');
};

const readApproval = (text: string): Wanted | Violation => {
  const percent = /^\d+([.,]\d+)?\s?%?$/.test(text) ? Number.parseFloat(text.replace(',', '.')) : 0;
  return percent >= 1 && percent <= 100
    ? { approvalRate: percent / 100 }
    : mistake('Escreva uma porcentagem de 1 a 100, como 70 ou 62,5.');
};

export const readCutOff = (unit: CutOffUnit, text: string): Wanted | Violation =>
  (unit === 'points' ? readPoints : readApproval)(text.trim());

export const unreachableApproval = mistake(
  'Nenhum corte aprova tanto, porque as demais propostas são encaminhadas ou barradas por uma regra.',
);
