import {
  countAll,
  dropTable,
  ensureTable,
  findTable,
  findTableToWrite,
  ownerProperty,
  planFiles,
  type Table,
  tableFiles,
} from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import { precedenceProperty, precedences } from '../inputs/precedence.ts';
import { fileHistory, loadedFiles, loadKind } from '../journal.ts';
import { emptyMemory, memoryOf } from '../memory.ts';
import { withOrigin } from '../recipe/origin.ts';
import {
  columnsOf,
  differingTypes,
  emptyRecipe,
  type Recipe,
  recipeOf,
  replacedRecipe,
} from '../recipe/recipe.ts';
import type { LoadDeps, LoadRequest } from '../request.ts';
import type { Target, Work } from '../work.ts';
import { recipeTypeNotAppliedNotice } from './notices.ts';
import { readersOf } from './readers.ts';

const recipesOf = (
  stored: Recipe,
  request: LoadRequest,
): Pick<Target, 'stored' | 'recipe' | 'keepsTypes'> => {
  const given = withOrigin(request.recipe ? replacedRecipe(stored, request.recipe) : stored, request);
  const recipe: Recipe = request.allSheets ? { ...given, sheets: 'all', sheet: undefined } : given;
  return { stored, recipe, keepsTypes: recipe.evolve === false && !request.evolve && stored !== emptyRecipe };
};

/** A load converts no stored rows to a type that was edited in its `--recipe`. */
const unappliedTypeNotices = (table: Table, request: LoadRequest): Notice[] =>
  (request.recipe ? differingTypes(table, request.recipe) : [])
    .filter(({ isEarlier }) => !isEarlier)
    .map(({ name, type, stored }) =>
      recipeTypeNotAppliedNotice({ name, type, stored, table: request.table }),
    );

/**
 * Reads the state of a load's target table.
 * @throws ExpectedError if the table belongs to another writer
 */
export const findTarget = async ({ lake, pool }: LoadDeps, request: LoadRequest): Promise<Target> => {
  const table = await findTableToWrite(lake, request.table);
  if (!table)
    return {
      columns: [],
      loaded: [],
      replaced: [],
      readers: undefined,
      memory: emptyMemory,
      precedence: undefined,
      ...recipesOf(emptyRecipe, request),
    };
  const { properties } = table.metadata;
  const owner = properties[ownerProperty];
  if (owner !== loadKind)
    throw new ExpectedError(
      `${request.table} belongs to ${owner ?? 'another writer'}; choose another table`,
      1,
    );
  const { loaded, replaced } = await fileHistory(pool, table);
  const isUnused = loaded.length === 0 && (await tableFiles(lake, table)).length === 0;
  const stored = isUnused ? emptyRecipe : await recipeOf(lake, table);
  return {
    columns: isUnused ? [] : columnsOf(table),
    loaded,
    replaced,
    readers: readersOf(table),
    memory: isUnused ? emptyMemory : await memoryOf(pool, table, [...replaced, ...loaded]),
    precedence: precedences.find((rule) => rule === properties[precedenceProperty]),
    ...recipesOf(stored, request),
    notices: isUnused ? [] : unappliedTypeNotices(table, request),
  };
};

/** Counts the table's current rows. */
export const countTargetRows = async ({ deps, request, session }: Work): Promise<number> => {
  const table = await findTable(deps.lake, request.table);
  if (!table) return 0;

  return countAll({ ...deps, session }, await planFiles(deps.lake, table));
};

/** Creates the table if it does not exist. An existing table keeps its columns and read permissions. */
export const prepareTable = (
  { lake }: LoadDeps,
  name: string,
  { readers }: Target,
  { columns }: Pick<Target, 'columns'>,
): Promise<Table> => ensureTable(lake, name, { columns, owner: loadKind, readers });

/** Removes a table that a failed load created. */
export const dropIfNeverWritten = async ({ lake, pool }: LoadDeps, name: string): Promise<void> => {
  const table = await findTable(lake, name);
  const isOurs = table?.metadata.properties[ownerProperty] === loadKind;
  if (isOurs && table.metadata.snapshots.length === 0 && (await loadedFiles(pool, table)).length === 0)
    await dropTable(lake, name);
};
