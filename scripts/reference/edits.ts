import { consolidationEffects } from '../../src/consolidate/edit-effects.ts';
import { sqlFileEffects } from '../../src/lake/sql-models/sql-file/edit-effects.ts';
import { recipeColumnEffects, recipeEffects } from '../../src/load/recipe/edit-effects.ts';
import { type AreaEffect, areaEffects } from '../../src/mandates/model/area-effects.ts';
import { logicalSourceEffects } from '../../src/pipelines/cdc/pg-logical.ts';
import { databaseSourceEffects } from '../../src/pipelines/database/database-source.ts';
import { csvFileEffects } from '../../src/pipelines/definition/csv-file.ts';
import * as pipelines from '../../src/pipelines/definition/edit-effects.ts';
import { goldEffects } from '../../src/pipelines/definition/gold-effects.ts';
import type { EditEffect } from '../../src/shared/edit-effect.ts';
import { deskEditBlocks } from './desk-edits.ts';
import { code, page, table } from './markdown.ts';

const effects: Record<EditEffect, [title: string, meaning: string]> = {
  rebuild: [
    'Rebuild',
    'The next pass computes the table again from stored data. If the result is the same, the table keeps its snapshot.',
  ],
  reload: [
    'Reload',
    'The stored data was obtained in another way. The next pass fetches a full list or a file again. For time windows, it fails until you reload or keep them. Loaded events stay.',
  ],
  metadata: [
    'Metadata',
    'The rows stay. The next pass changes how the table is described, protected, partitioned or checked.',
  ],
  'later-runs': ['Later runs', 'Stored data stays as it is.'],
};

const kinds: Record<string, Readonly<Record<string, EditEffect>>> = {
  Pipeline: pipelines.pipelineEffects,
  'HTTP source': pipelines.httpSourceEffects,
  '`csvFile`': csvFileEffects,
  'Database source': databaseSourceEffects,
  'Logical replication source': logicalSourceEffects,
  'Stream source': pipelines.streamSourceEffects,
  'Custom source': pipelines.customSourceEffects,
  Windows: pipelines.windowEffects,
  Silver: pipelines.silverEffects,
  'Silver column': pipelines.silverColumnEffects,
  Check: pipelines.checkEffects,
  'Gold table': goldEffects,
  Consolidation: consolidationEffects,
  'Transform or domain': sqlFileEffects,
  Recipe: recipeEffects,
  'Recipe column': recipeColumnEffects,
};

const areaMeanings: Record<AreaEffect, string> = {
  limit: 'Checked when an order is placed, and again when it is first decided',
  admission: 'Checked only when an order is placed',
  term: 'An order keeps the value with which it was placed',
  current: 'The current value applies, also to an extension of an open order',
  retention: 'A [longer period](../desk/retention.md#the-other-settings) also applies to stored orders',
};

const areasSection = (): string[] => {
  const rows = Object.entries(areaMeanings).map(([effect, meaning]) => {
    const fields = Object.entries(areaEffects).filter(([, own]) => own === effect);
    return [meaning, fields.map(([field]) => code(field)).join(', ')];
  });

  return [
    '## Areas',
    'An [edit of an area](mandates-file.md#editing-an-area) applies to every later order. For earlier orders, it depends on the field.',
    table(['Effect', 'Fields'], rows),
  ];
};

export const editsPage = (): string => {
  const titles = Object.values(effects).map(([title]) => title);
  const rows = Object.entries(kinds).map(([kind, fields]) => [
    kind,
    ...Object.keys(effects).map((effect) =>
      Object.keys(fields)
        .filter((field) => fields[field] === effect)
        .map(code)
        .join(', '),
    ),
  ]);

  return page(
    'What an edit does',
    'An edit of a definition has one of four effects. The guide explains [mistakes, removals and renames](../data/editing.md).',
    [
      table(['Effect', 'Meaning'], Object.values(effects)),
      table(['Definition', ...titles], rows),
      "An edited check with `onFail: 'quarantine'` rebuilds silver. A recipe is applied by `lastro table alter --recipe`, not by a pass.",
      ...areasSection(),
      ...deskEditBlocks,
    ],
  );
};
