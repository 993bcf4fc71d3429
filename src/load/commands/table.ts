import { type ReaderFlags, readerOptions } from '../../files/reader-options.ts';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { table as textTable } from '../../platform/cli/table.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { writeOutputFile } from '../../platform/io/output-file.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { alterTable } from '../changes/alter.ts';
import { requireLoadedTable } from '../changes/owned-table.ts';
import { orderedRecipe, recipeOf } from '../recipe/recipe.ts';
import { readEditedRecipe, recipeText } from '../recipe/saved.ts';
import { withDeps } from './load.ts';

export type AlterFlags = Pick<ReaderFlags, 'type' | 'decimal' | 'dateOrder' | 'timeZone'> & {
  readonly rename?: Readonly<Record<string, string>>;
  readonly dropColumn?: readonly string[];
  readonly recipe?: string;
  readonly json?: boolean;
};

export const alterCommand = async (
  context: CliContext,
  table: string,
  { json, ...flags }: AlterFlags,
): Promise<void> => {
  if (Object.keys(flags).length === 0)
    throw new ExpectedError('expected a change; see lastro table alter --help');
  const edited = flags.recipe === undefined ? undefined : readEditedRecipe(flags.recipe);
  const request = {
    table,
    reader: readerOptions(flags),
    rename: flags.rename,
    drop: flags.dropColumn,
    ...edited,
  };
  const altered = await withDeps(context, (deps) => alterTable(deps, { ...request, signal: context.signal }));
  const columns = textTable(altered.columns.map(({ name, type }) => ({ column: name, type })));
  await writeOutput(
    context,
    json,
    altered,
    [
      columns,
      '',
      `Altered ${table}; ${plainCount(altered.rewrittenRows, 'row')} rewritten.`,
      ...(altered.notices ?? []),
    ].join('\n'),
  );
};

export const recipeCommand = async (
  context: CliContext,
  table: string,
  { output, json }: { output?: string; json?: boolean },
): Promise<void> => {
  const recipe = orderedRecipe(
    await withDeps(context, async (deps) => recipeOf(deps.lake, await requireLoadedTable(deps, table))),
  );
  const text = recipeText(recipe);
  if (output !== undefined) await writeOutputFile(output, text);
  await writeOutput(context, json, recipe, output === undefined ? text.trimEnd() : `Wrote ${output}.`);
};
