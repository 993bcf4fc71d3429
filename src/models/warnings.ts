// What the files of credit models say, but is not in force. `doctor`, `plan`, a pass and `model list` print it.

import type { DefinitionWarning } from '../platform/cli/definition-warnings.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { ignoredFields } from './definition/ignored-fields.ts';
import type { Catalogue } from './definition/registry.ts';
import { unappliedEdits } from './versions/unapplied-edits.ts';

const warningsInFiles = ({ listed }: Catalogue): DefinitionWarning[] =>
  listed.flatMap(({ model, file, otherExports = [] }) => {
    const exports = otherExports
      .filter(({ declared }) => !listed.some((each) => each.model.name === declared.name))
      .map(({ name }) => `the export ${name} is not loaded; make it the default export of a file of its own`);
    return [...exports, ...ignoredFields(model)].map((text) => ({ file, text }));
  });

/** No command retires a model, so one counts as retired when it has had no monitoring and no decision for 30 days. */
const championsSql = `SELECT model, number, coalesce(greatest(
    lower(during),
    (SELECT measured_at FROM model_reports m WHERE m.model = r.model),
    (SELECT data_decisao FROM decisoes_credito WHERE modelo = r.model ORDER BY decisao_id DESC LIMIT 1)
  ) > now() - INTERVAL '30 days', false) AS "isInUse"
  FROM model_roles r WHERE role = 'champion' AND upper_inf(during) ORDER BY model`;

type Champion = { readonly model: string; readonly number: number; readonly isInUse: boolean };

export const undeclaredText = (model: string, champion: number): string =>
  `no file here declares ${model}: version ${champion} still decides, but workers without the file neither monitor nor retrain it; restore the file or, to retire the model, stop its callers`;

const warningsOfChampions = async (
  db: Db,
  { listed, broken }: Catalogue,
  folder: string | undefined,
): Promise<DefinitionWarning[]> => {
  // A process without definitions may have another role, and a file that does not load may declare any model.
  const knowsAllModels = (folder !== undefined || listed.length > 0) && broken.length === 0;

  const warnings: DefinitionWarning[] = [];
  for (const { model, number, isInUse } of (await db.query<Champion>(championsSql)).rows) {
    const declared = listed.find((each) => each.model.name === model);
    const text = declared && (await unappliedEdits(db, declared.model, number));

    if (declared && text) {
      warnings.push({ file: declared.file, text });
    } else if (!declared && knowsAllModels && isInUse) {
      warnings.push({
        file: folder ?? 'models',
        text: undeclaredText(model, number),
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
