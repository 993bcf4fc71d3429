import { mkdtempDisposable } from 'node:fs/promises';
import { join } from 'node:path';
import { openTable } from '../../files/files.ts';
import { type CliContext, write } from '../../platform/cli/context.ts';
import { printable } from '../../platform/cli/table.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { filesOf } from '../sources/files.ts';

/** `lastro load --list`: prints the data files of the sources, with each workbook's sheets. */
export const listCommand = async (context: CliContext, sources: readonly string[]): Promise<void> => {
  const config = context.config();
  await using folder = await mkdtempDisposable(join(await workFolder(config.LASTRO_HOME), 'list-'));
  const s3 = { region: config.AWS_REGION, endpoint: config.AWS_ENDPOINT_URL };
  const deps = { folder: folder.path, s3, stdin: context.stdin, signal: context.signal };

  const files: { name: string; sheets: string[] }[] = [];
  for (const source of sources)
    for (const file of await filesOf(deps, source)) {
      await using table = file.format.hasSheets ? await openTable(file, { headerLine: false }) : undefined;
      files.push({ name: file.name, sheets: table?.assumptions().sheets?.map(({ name }) => name) ?? [] });
    }

  const lines = files.flatMap(({ name, sheets }) => [name, ...sheets.map((sheet) => `  sheet "${sheet}"`)]);
  await write(context.stdout, `${lines.map(printable).join('\n')}\n`);
};
