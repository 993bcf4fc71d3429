import { listParameterNames } from '../view-schema.ts';
import { area, company, contract, created, orderId, requesterDocument } from './columns.ts';
import type { KindColumn, ReportKind } from './kind.ts';
import { amount, reason } from './outcome.ts';

const text = (name: string, title: string, sql = `o.${name}`): KindColumn => ({
  name,
  title,
  type: 'text',
  sql,
});

export const signedOn = text('dia_assinatura', 'Assinada em');

/** The portal's list of orders as a report. */
export const ordersOverview: Omit<ReportKind, 'name'> = {
  title: 'Lista de ordens',
  about: "The portal's list: company, act, amount, state and who is missing, with Portuguese titles.",
  audience: 'area',
  parameters: {
    areaId: 'optional',
    ...Object.fromEntries(listParameterNames.map((name) => [name, 'optional'])),
  },
  isList: true,
  details: [],
  columns: [
    company,
    requesterDocument,
    contract,
    text('ato', 'Ato'),
    amount,
    text('situacao', 'Situação'),
    text('assinaturas', 'Assinaturas'),
    { ...text('falta_assinar', 'Falta assinar'), ids: 'participant' },
    reason,
    area,
    created,
    signedOn,
    orderId,
  ],
};
