import { type CliContext, withOpened, write, writeOutput } from '../../platform/cli/context.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { adoptRows } from '../copy/adopt.ts';
import type { DmsFiles } from '../dms/files.ts';
import { openMigration } from './open.ts';
import { type RunOptions, requestOf } from './run.ts';

/** `lastro migrate adopt` */
export const adoptCommand = async (
  context: CliContext,
  folder: string,
  options: RunOptions & { dms?: string; dmsNull?: string },
): Promise<void> => {
  const { dms, dmsNull: nullMarker, json } = options;
  if (dms !== undefined && !/^(s3|file):\/\//.test(dms))
    throw new ExpectedError(`--dms: expected s3://bucket/prefix or file:///folder, found ${dms}`);
  const request = await requestOf(context, folder, options);
  await withOpened(openMigration(context, options), async (deps) => {
    const adopt = async (files?: DmsFiles): Promise<void> => {
      const { withoutLoad, ...adopted } = await adoptRows(deps, request, files);
      if (withoutLoad.length > 0)
        await write(
          context.stderr,
          `No full load was found for ${withoutLoad.join(', ')}. These tables were not emptied, and the next run copies what they lack.\n`,
        );
      const text = `Adopted ${plainCount(adopted.rows, 'row')} of ${plainCount(adopted.tables, 'table')}. Next: lastro migrate validate ${folder} shows the rows that differ from the source, and lastro migrate run ${folder} replaces them`;
      await writeOutput(context, json, adopted, text);
    };
    if (dms === undefined) return adopt();
    const scratch = await workFolder(deps.config.LASTRO_HOME);
    await withOpened(openConfiguredStore({ ...deps.config, OBJECT_STORE: dms }), ({ store }) =>
      adopt({ store, nullMarker, folder: scratch }),
    );
  });
};
