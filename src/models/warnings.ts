// What the files of credit models say, but is not in force. `doctor`, `plan`, a pass and `model list` print it.

import type { DefinitionWarning } from '../platform/cli/definition-warnings.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { defineNotice } from '../shared/notice.ts';
import { ignoredFields } from './definition/ignored-fields.ts';
import type { Catalogue } from './definition/registry.ts';
import { listChampions } from './versions/roles.ts';
import { unappliedEdits } from './versions/unapplied-edits.ts';

const exportNotLoadedNotice = defineNotice({
  code: 'models.export_not_loaded',
  harmlessBecause: 'No model is trained from the export, and a command that names it fails.',
  message: ({ name }: { name: string }) =>
    `the export ${name} is not loaded; make it the default export of a file of its own`,
});

const warningsInFiles = ({ listed }: Catalogue): DefinitionWarning[] =>
  listed.flatMap(({ model, file, otherExports = [] }) => {
    const exports = otherExports
      .filter(({ declared }) => !listed.some((each) => each.model.name === declared.name))
      .map(({ name }) => exportNotLoadedNotice({ name }));
    return [...exports, ...ignoredFields(model)].map((notice) => ({ file, notice }));
  });

export const championUndeclaredNotice = defineNotice({
  code: 'models.champion_undeclared',
  harmlessBecause: 'The approved champion keeps deciding, and is still monitored.',
  message: ({ model, champion }: { model: string; champion: number }) =>
    `no file here declares ${model}: version ${champion} still decides and is monitored, but is not retrained; restore the file, or run \`lastro model retire ${model}\``,
});

const warningsOfChampions = async (
  db: Db,
  { listed, broken }: Catalogue,
  folder: string | undefined,
): Promise<DefinitionWarning[]> => {
  // A process without definitions may have another role, and a file that does not load may declare any model.
  const knowsAllModels = (folder !== undefined || listed.length > 0) && broken.length === 0;

  const warnings: DefinitionWarning[] = [];
  for (const { model, number } of await listChampions(db)) {
    const declared = listed.find((each) => each.model.name === model);
    const notice = declared && (await unappliedEdits(db, declared.model, number));

    if (declared && notice) {
      warnings.push({ file: declared.file, notice });
    } else if (!declared && knowsAllModels) {
      warnings.push({
        file: folder ?? 'models',
        notice: championUndeclaredNotice({ model, champion: number }),
      });
    }
  }
  return warnings;
};

/** Without a database, only the files are checked. `folder` is where the definitions are expected, if anywhere. */
export const modelWarnings = async (
  catalogue: Catalogue,
  { db, folder }: { db: Db | undefined; folder: string | undefined },
): Promise<DefinitionWarning[]> => [
  ...warningsInFiles(catalogue),
  ...(db ? await warningsOfChampions(db, catalogue, folder) : []),
];
