/** What `table alter --recipe` does about an edit of each field. A new field does not compile until it has a row here. */
import type { EditEffect } from '../../shared/edit-effect.ts';
import type { Recipe, RecipeColumn } from './recipe.ts';

export const recipeEffects = {
  evolve: 'later-runs',
  separator: 'later-runs',
  delimiter: 'later-runs',
  header: 'later-runs',
  decimal: 'later-runs',
  dateOrder: 'later-runs',
  timeZone: 'later-runs',
  encoding: 'later-runs',
  quote: 'later-runs',
  sheet: 'later-runs',
  usualSheet: 'later-runs',
  sheets: 'later-runs',
  member: 'later-runs',
  records: 'later-runs',
  centuryStart: 'later-runs',
  hiddenRows: 'later-runs',
  keepTotals: 'later-runs',
  skipTotals: 'later-runs',
  shortRows: 'later-runs',
  errorsAsNull: 'later-runs',
  scientific: 'later-runs',
  fileName: 'later-runs',
  layout: 'later-runs',
} satisfies Record<Exclude<keyof Recipe, 'columns'>, EditEffect>;

export const recipeColumnEffects = {
  type: 'rebuild',
  widens: 'later-runs',
  titles: 'later-runs',
  decimal: 'later-runs',
  dateOrder: 'later-runs',
  timeZone: 'later-runs',
  percent: 'later-runs',
  from: 'later-runs',
  value: 'later-runs',
} satisfies Record<keyof RecipeColumn, EditEffect>;
