import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { rename } from '../rename/rename.ts';
import { withDeps } from './dependencies.ts';

export type RenameFlags = { readonly dryRun?: boolean; readonly json?: boolean };

/** `lastro rename` */
export const renameCommand = (
  context: CliContext,
  from: string,
  to: string,
  { dryRun, json }: RenameFlags,
): Promise<void> =>
  withDeps(context, async (deps) => {
    const renamed = await rename(
      { ...deps, config: context.config() },
      { from, to, dryRun, signal: context.signal },
    );

    const lines = [
      `${dryRun ? 'Dry run: would rename' : 'Renamed'} ${from} to ${to}:`,
      ...renamed.tables.map((table) => `  ${table.from} → ${table.to}`),
      ...renamed.publications.map(
        (name) => `The publication ${name} lists an old name; add it again with the new one.`,
      ),
    ];
    await writeOutput(context, json, renamed, lines.join('\n'));
  });
