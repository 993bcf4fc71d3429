/**
 * A recipe as a file. A type that differs from a table's may have been edited, or inferred from other files. To tell them
 * apart, the file ends with the types as they were saved. They are a comment, so that every release can read the file.
 */
import { stringify } from 'yaml';
import { columnIn, type Recipe, readRecipe } from './recipe.ts';

const commentStart = '# table alter finds your edits by these saved types: ';

export const recipeText = (recipe: Recipe): string => {
  const types = Object.entries(recipe.columns).flatMap(([name, { type }]) => (type ? `${name} ${type}` : []));
  return stringify(recipe) + (types.length > 0 ? `${commentStart}${types.join('; ')}\n` : '');
};

/** Reads the file that `--recipe` names, and finds the columns whose type has changed since it was saved. */
export const readEditedRecipe = (path: string): { recipe: Recipe; editedColumns: string[] } => {
  let comment = '';
  const recipe = readRecipe(path, (text) => {
    comment = text.split(/\r?\n/).find((line) => line.startsWith(commentStart)) ?? '';
  });

  const saved = [...comment.slice(commentStart.length).matchAll(/([^\s;]+) ([^\s;]+)/g)];
  const editedColumns = saved.flatMap(([, name = '', type]) =>
    columnIn(recipe, name)?.type === type ? [] : name,
  );
  return { recipe, editedColumns };
};
