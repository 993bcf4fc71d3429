import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { writeOutputFile } from '../../platform/io/output-file.ts';
import { messageOf } from '../../shared/errors.ts';
import { defineNotice, noticeTexts } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { assess, countBitColumns } from '../assess/assess.ts';
import { findDigitKeys } from '../assess/digit-keys.ts';
import { type Design, type DesignOptions, designMigration, includedViewNotices } from '../plan/design.ts';
import { findingsOf } from '../plan/findings.ts';
import { generatePlan, planText } from '../plan/generate.ts';
import type { SourceModel } from '../plan/model.ts';
import { planFile, planName } from '../plan/plan-file.ts';
import { routineFiles } from '../plan/routines.ts';
import { codePointOrder, sortOrderAdvice, sortsByCodePoint, usesDatabaseOrder } from '../plan/sort-order.ts';
import { readModel } from '../sqlserver/catalogue.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { readRoutines } from '../sqlserver/routines.ts';
import { freeName } from '../state/name-owner.ts';
import { scriptDatabase, targetName } from '../tsql/names.ts';
import { assessmentText, bitAdvice, collationAdvice, nullOrderAdvice } from './assessment-text.ts';
import { openTargetPool, sourceLanguage, withSource } from './open.ts';
import { openRowProgress } from './progress.ts';

export type PlanOptions = Partial<DesignOptions> & {
  readonly target?: string;
  readonly sourceLanguage?: string;
  readonly json?: boolean;
};

const designOptions = ({ database }: SourceModel, options: PlanOptions): DesignOptions => {
  const name =
    options.name ??
    targetName(database)
      .normalize('NFD')
      .replace(/[^a-z0-9_]|^_+/g, '')
      .replace(/^(?![a-z])/, 'db_')
      .slice(0, 41);
  if (planName.test(name)) return { ...options, name };
  throw new ExpectedError(
    `--name: expected a lower-case letter and up to 40 more letters, digits or _, found ${name}`,
  );
};

const nameUncheckedNotice = defineNotice({
  code: 'migrate.name_unchecked',
  harmlessBecause: 'Only files are written, and a run checks the target before it changes anything.',
  message: ({ name, cause }: { name: string; cause: string }) =>
    `cannot check whether the name ${name} is free: ${cause}`,
});

/**
 * All scripts of the stand-in have the same database name, so their default name is numbered once another plan
 * has it in the target. A real database keeps its name: a second plan for it must not become a second migration.
 */
const withFreeName = async (
  context: CliContext,
  model: SourceModel,
  options: PlanOptions & { readonly rehearsal?: boolean },
): Promise<DesignOptions> => {
  const design = designOptions(model, options);
  if (options.name !== undefined || options.rehearsal === false || model.database !== scriptDatabase)
    return design;

  try {
    const { target, end } = await openTargetPool(context, options.target ?? context.config().MIGRATE_TARGET);
    const draft = (name: string): Design => designMigration(model, { ...design, name });
    const name = await freeName(target, design.name, draft).finally(end);
    if (name !== design.name)
      context.stderr.write(
        `The name ${design.name} belongs to another plan, so this migration and its schema are named ${name}. --name chooses another.\n`,
      );
    return { ...design, name };
  } catch (error) {
    // A plan can be written without a target.
    context.stderr.write(
      `Warning: ${nameUncheckedNotice({ name: design.name, cause: messageOf(error) }).message}\n`,
    );
    return design;
  }
};

/** Reads the source in the chosen language, and passes `work` what a new plan is designed from. */
const withNewDesign = async (
  context: CliContext,
  source: string | undefined,
  options: PlanOptions,
  work: (server: SqlServer, model: SourceModel, design: DesignOptions) => Promise<void>,
): Promise<void> => {
  const language = await sourceLanguage(context, source, options.sourceLanguage);

  const read = async (server: SqlServer): Promise<void> => {
    const model = await readModel(server);
    const digitKeys = await findDigitKeys(server, model, options);
    await work(server, model, await withFreeName(context, model, { ...options, language, digitKeys }));
  };
  return withSource(context, source, read, language);
};

/** Whether the target may sort by code point. Lastro's own database does, and a plan can be written without a target. */
const maySortByCodePoint = async (context: CliContext, options: PlanOptions): Promise<boolean> => {
  const address = options.target ?? context.config().MIGRATE_TARGET;
  if (address === undefined) {
    return true;
  }

  try {
    const { target, end } = await openTargetPool(context, address);
    return await sortsByCodePoint(target).finally(end);
  } catch {
    return true;
  }
};

/** `lastro migrate assess` */
export const assessCommand = (
  context: CliContext,
  source: string | undefined,
  options: PlanOptions & { readonly rehearsal: boolean; readonly all?: boolean },
): Promise<void> =>
  withNewDesign(context, source, options, async (server, model, design) => {
    const opened = options.rehearsal
      ? await openTargetPool(context, options.target ?? context.config().MIGRATE_TARGET)
      : undefined;
    const progress = openRowProgress(context.stderr);
    const assessment = await assess({ server, target: opened?.target, progress: progress.add }, model, design)
      .finally(progress.end)
      .finally(opened?.end);
    await writeOutput(context, options.json, assessment, assessmentText(assessment, options));
    const refused = assessment.findings.filter(({ kind }) => kind === 'refused').length;
    if (refused > 0)
      throw new ExpectedError(`Resolve the ${plainCount(refused, 'refused finding')} before migrating`, 1);
  });

/** `lastro migrate plan` */
export const planCommand = (
  context: CliContext,
  source: string | undefined,
  options: PlanOptions & { readonly into: string },
): Promise<void> =>
  withNewDesign(context, source, options, async (server, model, chosen) => {
    const { into, json } = options;
    const design = designMigration(model, chosen);
    const routines = routineFiles(await readRoutines(server));
    const { plan, files: others } = generatePlan(design, model, routines);

    const files = { [planFile]: planText(plan), ...others };
    for (const [path, text] of Object.entries(files)) {
      await mkdir(dirname(join(into, path)), { recursive: true });
      // An existing plan may have been edited, so it is never overwritten.
      await writeOutputFile(join(into, path), text, { replace: false }).catch(
        (error: NodeJS.ErrnoException) => {
          if (error.code !== 'EEXIST') throw error;
          throw new ExpectedError(
            `${join(into, path)} already exists. Choose another folder with --into, or plan again with --update`,
          );
        },
      );
    }

    const lines = routines.reduce((sum, routine) => sum + routine.lines, 0);
    const code =
      routines.length > 0
        ? `\nProcedures, functions and triggers to rewrite: ${routines.length}, with ${plainCount(lines, 'line')} (see manual/).`
        : '';
    const unmoved = design.items.filter(({ status }) => status !== 'moved').length;
    const hasOtherOrder = usesDatabaseOrder(design) && (await maySortByCodePoint(context, options));
    const advice = [
      ...collationAdvice(findingsOf(design, model)),
      ...(hasOtherOrder ? [`${codePointOrder}. ${sortOrderAdvice()}.`] : []),
      nullOrderAdvice,
      ...bitAdvice(countBitColumns(plan)),
    ];
    const text = `Wrote ${plainCount(Object.keys(files).length, 'file')} to ${into}: ${plainCount(plan.tables.length, 'table')}, ${plainCount(plan.views.length, 'view')}. Objects not moved: ${unmoved} (see model.md).${code}
${advice.join('\n')}
Review the files and accept any losses and findings in ${planFile}, then run: lastro migrate run ${into}`;
    for (const notice of [...(model.caveats ?? []), ...noticeTexts(includedViewNotices(design, model))]) {
      context.stderr.write(`Warning: ${notice}\n`);
    }
    await writeOutput(context, json, { name: plan.name, files: Object.keys(files) }, text);
  });
