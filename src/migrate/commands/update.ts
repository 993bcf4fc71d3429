import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { messageOf } from '../../shared/errors.ts';
import { defineNotice, noticeTexts, printNotices } from '../../shared/notice.ts';
import { requireLanguage } from '../copy/session.ts';
import { unplannedText } from '../plan/drift.ts';
import { entryNotices } from '../plan/entry-notices.ts';
import { readPlan } from '../plan/plan-file.ts';
import { earlierFolder, newVersionEnding } from '../plan/plan-folder.ts';
import { routineFiles } from '../plan/routines.ts';
import { readModel } from '../sqlserver/catalogue.ts';
import { readRoutines } from '../sqlserver/routines.ts';
import { readKnown } from '../state/journal.ts';
import { isLive } from '../state/phases.ts';
import { readRecord } from '../state/record.ts';
import { languageKey, languageText } from '../tsql/language.ts';
import { type FileChange, generatedHashes, updateFolder } from '../update/folder.ts';
import { objectChanges, replan } from '../update/replan.ts';
import { openTargetPool, sourceLanguage, sourceOf, withSource } from './open.ts';
import type { PlanOptions } from './plan.ts';

const switchUncheckedNotice = defineNotice({
  code: 'migrate.switch_unchecked',
  harmlessBecause: 'Only files are written, and no run changes a migration that was switched over.',
  message: ({ name, cause }: { name: string; cause: string }) =>
    `cannot check whether ${name} was switched over: ${cause}`,
});

const isSwitched = async (
  context: CliContext,
  name: string,
  address: string | undefined,
): Promise<boolean> => {
  if (isLive((await readKnown(await context.postgres(), name))?.phase)) return true;

  const { target, end } = await openTargetPool(context, address ?? context.config().MIGRATE_TARGET);
  try {
    return isLive((await readRecord(target, name))?.phase);
  } catch (error) {
    // A plan can be written without a target, and no run changes one that was switched.
    context.stderr.write(`Warning: ${switchUncheckedNotice({ name, cause: messageOf(error) }).message}\n`);
    return false;
  } finally {
    await end();
  }
};

const fileText = ({ path, change }: FileChange): string =>
  ({
    written: `wrote ${path}`,
    removed: `removed ${path}`,
    renumbered: `moved ${path} behind the views that it reads`,
    edited: `kept ${path}, which counts as edited: merge ${path}${newVersionEnding} into it, and delete that`,
    obsolete: `kept ${path}, which counts as edited but is no longer planned: delete it unless you need it`,
  })[change];

/** `lastro migrate plan --update` */
export const updateCommand = async (
  context: CliContext,
  source: string | undefined,
  options: PlanOptions & { readonly update: string },
): Promise<void> => {
  const { update: folder } = options;
  const earlier = await readPlan(folder, printNotices(context.stderr, 'Warning: '));
  const { name } = earlier;
  if (await isSwitched(context, name, options.target)) {
    throw new ExpectedError(
      `${name} was switched over, so its plan can no longer change. If the applications use the source again, run \`lastro migrate rollback --returned\` first`,
      1,
    );
  }

  const named = options.sourceLanguage;
  const language =
    named === undefined ? earlier.source.language : await sourceLanguage(context, source, named);
  const { model, routines } = await withSource(
    context,
    source,
    async (server) => ({
      model: await readModel(server),
      routines: routineFiles(await readRoutines(server)),
    }),
    language,
  );
  const paths = [...(await generatedHashes(folder, earlier)).keys()];
  const updated = replan(earlier, { model, routines, given: { ...options, language }, paths });
  await requireLanguage(sourceOf(context.config(), source), updated.plan, model);

  const objects = objectChanges(earlier, updated.plan);
  const files = await updateFolder(folder, earlier, updated);

  const { undecided } = updated.plan.generated;
  for (const caveat of model.caveats ?? []) context.stderr.write(`Warning: ${caveat}\n`);
  for (const notice of noticeTexts([...updated.notices, ...entryNotices(updated.plan, model)]))
    context.stderr.write(`Warning: ${notice}\n`);
  if (undecided.length > 0) context.stderr.write(`Warning: ${unplannedText(undecided)}.\n`);

  const hasNewLanguage = language && languageKey(language) !== languageKey(earlier.source.language);
  const changes = [
    ...(hasNewLanguage ? [`reads the source in ${languageText(language)}`] : []),
    ...objects.map((each) => `${each.change} ${each.kind} ${each.name}`),
    ...files.map(fileText),
  ];
  const lines = [
    changes.length > 0 ? `Updated ${folder}:` : `${folder} is up to date.`,
    ...changes.map((line) => `  ${line}`),
    ...(earlier.generated
      ? []
      : [`${earlierFolder}/ has the earlier SQL. Keep it until each target has had a run.`]),
    `Next: lastro migrate run ${folder}`,
  ];
  await writeOutput(context, options.json, { name, objects, files }, lines.join('\n'));
};
