// A user's table may be called gold.ordens too, so the desk's is recognised by its owner, and its name is not reserved.

import { ownerProperty, type TableProperties } from '../iceberg/governance.ts';
import type { PolicyEntry } from '../iceberg/policy-schema.ts';

export const orderListTable = 'gold.ordens';
export const orderListOwner = 'lastro orders-table';

export const isOrderList = (properties: TableProperties): boolean =>
  properties[ownerProperty] === orderListOwner;

export const orderListPolicy: PolicyEntry = {
  about: 'Uma linha por ordem, como na Lista: empresa, contrato, ato, valor, situação e dia da assinatura',
  source: 'mesa de ordens',
  area: 'area_id',
  personal: { documento: 'masked', falta_assinar: 'hidden' },
  purposes: ['atendimento', 'auditoria', 'fraude'],
};

/** The tables that follow a change or an erasure of an order only with the next export. */
export const exportedOrderTables: readonly string[] = ['gold.envelopes', orderListTable];
