import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { lossText } from '../losses.ts';
import { listMigrations, type MigrationSummary, type MigrationView, readMigration } from '../view.ts';

const summaryText = ({ id, source, target, phase, tables, rows, certifiedAt }: MigrationSummary): string =>
  `${id}: ${phase}, ${plainCount(rows, 'row')} of ${plainCount(tables, 'table')} from ${source} to ${target}${certifiedAt ? `, last certified ${certifiedAt}` : ''}`;

const viewText = ({ tables, losses, stages, ...view }: MigrationView): string =>
  [
    summaryText({ ...view, tables: tables.length }),
    ...stages.map(
      ({ stage, from, to }) => `  ${stage.padEnd(9)} ${from ? `${from} to ${to ?? 'now'}` : 'not yet'}`,
    ),
    ...tables.map(
      ({ source, target, rows, columns, identicalColumns }) =>
        `  ${source} → ${target}: ${plainCount(rows, 'row')}, ${identicalColumns} of ${plainCount(columns, 'column')} identical`,
    ),
    ...losses.map(lossText),
  ].join('\n');

/** `lastro migrate status` */
export const statusCommand = async (
  context: CliContext,
  name: string | undefined,
  { json }: { json?: boolean },
): Promise<void> => {
  const db = await context.postgres();
  if (name === undefined) {
    const migrations = await listMigrations(db);
    const text = migrations.map(summaryText).join('\n') || 'No migrations.';
    return writeOutput(context, json, migrations, text);
  }
  const found = await readMigration(db, name);
  if (!found) throw new ExpectedError(`Migration ${name} not found. See \`lastro migrate status\``, 1);
  await writeOutput(context, json, found, viewText(found));
};
