import type { EditEffect } from '../../shared/edit-effect.ts';
import type { Gold } from './declaration.ts';

/** What an edit of each field of a gold table does. A new field does not compile until it has a row here. */
export const goldEffects = {
  name: 'rebuild',
  sql: 'rebuild',
  key: 'rebuild',
  zone: 'rebuild',
  incremental: 'rebuild',
  tests: 'rebuild',
  about: 'metadata',
  columns: 'metadata',
  readers: 'metadata',
  personal: 'metadata',
  declassify: 'metadata',
  dialect: 'rebuild',
} satisfies Record<keyof Gold, EditEffect>;
