import { ExpectedError } from '../../platform/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import { entryNotices } from './entry-notices.ts';
import { fileDoubts } from './file-notices.ts';
import { newIndexes } from './fingerprint.ts';
import { nameOf, type SourceModel } from './model.ts';
import { fileDoubtNotice, newIndexesNotice, tablesUnplannedNotice } from './notices.ts';
import { acceptanceOf, type Plan } from './plan-file.ts';
import type { PlanFiles } from './plan-folder.ts';
import { isSelected } from './selection.ts';

// What the source has gained since the plan was made, without making the plan wrong.

/** The tables that the plan lacks, although nobody excluded them or removed them from it. */
export const unplannedTables = ({ tables, options, generated }: Plan, model: SourceModel): string[] =>
  model.tables
    .filter((table) => isSelected(table, options ?? {}))
    .map(nameOf)
    .filter((name) => !tables.some(({ source }) => source === name) && !generated?.objects[name]);

export const unplannedText = (tables: readonly string[]): string =>
  `The plan lacks ${tables.join(', ')}, which nobody excluded. Run \`lastro migrate plan --update\` with --include or --exclude`;

export const driftNotices = (
  { plan, files }: { plan: Plan; files: PlanFiles },
  model: SourceModel,
): Notice[] => {
  const notices: Notice[] = [];

  const indexes = newIndexes(plan, model);
  if (indexes.length > 0) {
    notices.push(newIndexesNotice({ indexes }));
  }

  const tables = plan.options ? unplannedTables(plan, model) : [];
  if (tables.length > 0) notices.push(tablesUnplannedNotice({ unplanned: unplannedText(tables) }));

  const ofFiles = fileDoubts(files).filter(({ finding }) => !acceptanceOf(plan.accepted, finding));
  return [
    ...notices,
    ...entryNotices(plan, model),
    ...ofFiles.map(({ words }) => fileDoubtNotice({ words })),
  ];
};

/** @throws ExpectedError if the source has a table that is neither planned nor known to be excluded */
export const requireComplete = (plan: Plan, model: SourceModel): void => {
  const tables = unplannedTables(plan, model);
  if (tables.length > 0) throw new ExpectedError(`Nothing was switched. ${unplannedText(tables)}`, 1);
};
