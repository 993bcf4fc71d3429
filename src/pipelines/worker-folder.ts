/** Workers may differ in their folders, so a file that one of them cannot see has not necessarily been deleted. */
import { forgetPart, hasPart, recordPart } from '../platform/jobs/roles.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { loadPipelines, type PipelineFiles } from './registry.ts';

type Deps = Pick<PipelineFiles, 'folder'> & { readonly db: Db };

/** Tells the other workers whether this one's folder has files. */
export const recordFolder = async ({ db, folder }: Deps): Promise<void> => {
  if (folder === undefined) return;

  const { listed, broken } = await loadPipelines(folder);
  const hasFiles = broken.length > 0 || listed.some(({ own }) => own);
  await (hasFiles ? recordPart : forgetPart)(db, 'pipeline-folder');
};

/** Whether the installation has a folder of pipelines, and this worker does not. */
export const lacksFolder = async ({ db, folder }: Deps): Promise<boolean> =>
  folder === undefined && (await hasPart(db, 'pipeline-folder'));
