import { hash } from 'node:crypto';
import { ExpectedError } from '../../platform/errors.ts';
import { accessFindings, requireNone } from './access.ts';
import { requireNoParsedDates } from './conversions.ts';
import { type Design, needsTimeZone, offsetText } from './design.ts';
import { modelDocument } from './document.ts';
import { entriesHash } from './entry-notices.ts';
import type { SourceModel } from './model.ts';
import type { Plan } from './plan-file.ts';
import type { RoutineFile } from './routines.ts';

/** The contents of a plan's folder: plan.json, and the other files by path. */
export type GeneratedPlan = {
  readonly plan: Plan & { readonly generated: NonNullable<Plan['generated']> };
  readonly files: Readonly<Record<string, string>>;
};

/** Git on Windows changes line ends, which is not an edit. */
export const fileHash = (text: string): string => hash('sha256', text.replaceAll('\r\n', '\n'), 'hex');

export const planText = (plan: Plan): string => `${JSON.stringify(plan, null, 2)}\n`;

/**
 * Renders a design, and records in its plan what an update needs to tell edits from generated content.
 * @throws ExpectedError if the login sees no table, or only part of the catalog, or if the design would have to guess a time
 * zone or the order of a date
 */
export const generatePlan = (
  design: Design,
  model: SourceModel,
  routines: readonly RoutineFile[],
): GeneratedPlan => {
  const { version, name, source, ...contents } = design.plan;
  // Only missing database-wide permissions stop the command, because a plan from a partial catalog would be
  // wrong. The login's other access problems can be resolved by editing the plan.
  requireNone(
    accessFindings(design.plan, model).filter(({ id }) => id === `permission:${model.database}`),
    design.plan,
  );
  if (contents.tables.length === 0) throw new ExpectedError(`${model.database} has no tables`, 1);
  requireNoParsedDates(design.plan);
  if (needsTimeZone(design)) {
    throw new ExpectedError(
      `Expressions of ${model.database} read the local time, as GETDATE() does. Pass the time zone of its server, which is at UTC${offsetText(model.state.utcOffset)} now, such as --time-zone America/Sao_Paulo`,
    );
  }

  const files = {
    'model.md': modelDocument(design, model, routines),
    ...design.files,
    ...Object.fromEntries(routines.map(({ path, text }) => [path, text])),
  };

  const {
    include = [],
    exclude = [],
    viewsAsTables = [],
    collation = 'keys',
    keepCase = false,
    timeZone,
    digitKeys = [],
  } = design.options;
  const options = {
    include: [...include],
    exclude: [...exclude],
    viewsAsTables: [...viewsAsTables],
    collation,
    keepCase,
    timeZone,
    ...(digitKeys.length > 0 && { digitKeys: [...digitKeys] }),
  };
  const generated = {
    files: Object.fromEntries(Object.entries(files).map(([path, text]) => [path, fileHash(text)])),
    entries: entriesHash({ ...design.plan, options }),
    objects: Object.fromEntries([
      ...design.tables.map(({ table, drafted }) => [table.source, drafted]),
      ...design.views.flatMap(({ item, drafted }) => (drafted ? [[item.name, drafted]] : [])),
      ...contents.sequences.map((sequence) => [sequence.source, {}]),
    ]),
    undecided: [],
    updatedFrom: [],
  };
  return { files, plan: { version, name, source, options, ...contents, generated } };
};
