import { timeInBrazil } from '../../shared/brazil-time.ts';
import { decimalText } from '../../shared/decimal.ts';
import { maskText } from '../../shared/mask.ts';
import { type Item, textOf } from '../items/item.ts';
import type { OrderRow } from '../items/row-codec.ts';
import { centsOf } from '../mapping/amount.ts';

const moneyText = (cents: bigint): string =>
  `R$ ${decimalText(cents, 2)
    .replace('.', ',')
    .replace(/\B(?=(\d{3})+,)/g, '.')}`;

const signaturesText = ({ participantes: all }: Item): string | undefined => {
  const entries = all && 'L' in all ? all.L : [];
  const known = entries.flatMap((each) => {
    const signed = 'M' in each ? each.M.assinou : undefined;
    return signed && 'BOOL' in signed ? [signed.BOOL] : [];
  });
  const isKnown = known.length > 0 && known.length === entries.length;
  return isKnown ? `${known.filter(Boolean).length} de ${known.length}` : undefined;
};

/** An order's values under the titles of `orders-overview`, masked as in a report. Null is an empty cell. */
export const overviewOf = (order: Item, row: OrderRow): Record<string, string | null> => {
  const cents = centsOf(order);
  const masked = (text: string | null | undefined): string | null => (text ? maskText(text) : null);
  return {
    Empresa: masked(textOf(order.nome_requisitante)),
    'CNPJ ou CPF': masked(row.cliente_requisitante_id),
    Contrato: masked(row.contrato_id),
    Ato: masked(textOf(order.ato)),
    Valor: cents === undefined ? null : moneyText(cents),
    Situação: row.status_ordem,
    Assinaturas: signaturesText(order) ?? null,
    Área: row.area_id,
    'Criada em': timeInBrazil(row.data_criacao),
  };
};
