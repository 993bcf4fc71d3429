import { listParameterNames } from '../view-schema.ts';
import { area, contract, created, orderId } from './columns.ts';
import type { KindColumn, ReportKind } from './kind.ts';
import { amount, reason } from './outcome.ts';

const text = (name: string, title: string, sql = `o.${name}`): KindColumn => ({
  name,
  title,
  type: 'text',
  sql,
});

/** With its punctuation, which also keeps a spreadsheet from reading it as a number. */
const punctuated = `regexp_replace(regexp_replace(o.cliente_requisitante_id,
  '^([0-9A-Z]{2})([0-9A-Z]{3})([0-9A-Z]{3})([0-9A-Z]{4})([0-9]{2})$', '\\1.\\2.\\3/\\4-\\5'),
  '^([0-9]{3})([0-9]{3})([0-9]{3})([0-9]{2})$', '\\1.\\2.\\3-\\4')`;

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
  columns: [
    text('empresa', 'Empresa'),
    text('documento', 'CNPJ ou CPF', punctuated),
    contract,
    text('ato', 'Ato'),
    amount,
    text('situacao', 'Situação'),
    text('assinaturas', 'Assinaturas'),
    text('falta_assinar', 'Falta assinar'),
    reason,
    area,
    created,
    signedOn,
    orderId,
  ],
};
