import type { TableMapping } from '../../src/archive/mapping/mapping.ts';
import { code, table } from './markdown.ts';

const effects = {
  rows: 'The next archive run [computes the archived rows again](archive.md#changing-the-mapping), and names the values that they lost. An order keeps its area and month.',
  selection: 'The next archive run finds its orders in the new way. Archived orders keep their ids.',
  items:
    'Only orders that are archived from now on take these items. The next run looks for those of earlier orders, and names the repair.',
};

/** A new field of the mapping does not compile until it has a row here. */
const mappingEffects: Record<keyof TableMapping, keyof typeof effects> = {
  version: 'rows',
  attributes: 'rows',
  participant: 'rows',
  deskOrderKey: 'rows',
  statuses: 'rows',
  timeZone: 'rows',
  key: 'selection',
  sortKey: 'selection',
  orderId: 'selection',
  index: 'selection',
  relatedItems: 'items',
};

const mappingRows = Object.entries(effects).map(([effect, text]) => {
  const fields = Object.entries(mappingEffects).flatMap(([field, each]) =>
    each === effect ? code(field) : [],
  );
  return [`Orders mapping: ${fields.join(', ')}`, text];
});

export const deskEditBlocks = [
  '## Connections, adapters and the orders mapping',
  'Restart Lastro after an edit of any of these. The full `doctor` warns while an API or worker has other connections or adapters than the files.',
  table(
    ['Definition', 'Effect'],
    [
      [
        '`connections.yml`',
        "Waiting orders and deliveries use the edited entry. If an area's webhook is removed, its pending deliveries fail. A new webhook gets no earlier messages.",
      ],
      [
        'Partner adapter',
        'Later calls use it, also those of waiting orders. Stored evidence stays as it is.',
      ],
      ...mappingRows,
    ],
  ),
];
