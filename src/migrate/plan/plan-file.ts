import { join } from 'node:path';
import { z } from 'zod';
import { ExpectedError } from '../../platform/errors.ts';
import { readTextFile } from '../../platform/io/text-file.ts';
import { messageOf } from '../../shared/errors.ts';
import { readJsonText } from '../../shared/json-text.ts';
import type { OnNotice } from '../../shared/notice.ts';
import { dateFormats } from '../tsql/language.ts';
import { placeholderColumn } from '../tsql/names.ts';
import { keyRepeatedNotice } from './notices.ts';

const planColumn = z.strictObject({
  /** The column's name in the source database. */
  source: z.string(),
  /** Source type, with its length or precision. */
  type: z.string(),
  /** A T-SQL expression that the copy selects from the source in place of the column. */
  read: z.string().optional(),
  target: z.string(),
  targetType: z.string(),
  /** How to handle U+0000 and unpaired surrogates, which PostgreSQL cannot store. */
  unstorable: z.enum(['strip', 'escape']).optional(),
});

const planTable = z.strictObject({
  /** Qualified source name, such as `dbo.Parcela`. */
  source: z.string(),
  /** Qualified target name, such as `consorcio.parcela`. */
  target: z.string(),
  /** Hash of the table's structure in the source when the plan was made. */
  model: z.string().optional(),
  /** Target columns that identify a row and order the copy. Empty if there are none. */
  key: z.array(z.string()),
  columns: z.array(planColumn).min(1),
  /**
   * Computed columns. They are not copied: each database computes them, and the results are compared
   * separately from the stored columns.
   */
  computed: z.array(planColumn).default([]),
  /** The target's identity column, which continues from the source's next value. */
  identity: z.string().optional(),
});

const viewColumn = planColumn.extend({
  /** Exempts the column from the comparison, or lets its case differ. The certificate says so. */
  compare: z.literal([false, 'ignoring-case']).optional(),
});

const planView = z.strictObject({
  source: z.string(),
  target: z.string(),
  model: z.string().optional(),
  columns: z.array(viewColumn).min(1),
  /**
   * True if the view could not be translated. If the target has no such view, the certificate lists it as
   * left behind.
   */
  manual: z.boolean().optional(),
  /** If false, the view's rows are not compared, and the certificate says so. */
  compare: z.boolean().optional(),
});

const acceptedLoss = z.strictObject({
  /** The finding id as `assess` reports it, such as `cut:dbo.Cota.VendidaEm`, or a kind of loss, such as `cut:*`. */
  finding: z.string(),
  by: z.string().min(2),
  reason: z.string().min(2),
});

/** The options of `lastro migrate plan`, which `--update` uses again. */
const planOptions = z.strictObject({
  include: z.array(z.string()).default([]),
  exclude: z.array(z.string()).default([]),
  viewsAsTables: z.array(z.string()).default([]),
  collation: z.enum(['keys', 'all']),
  keepCase: z.boolean().default(false),
  timeZone: z.string().optional(),
  /** Unique text columns, such as `dbo.Cliente.Cpf`, that hold only digits and punctuation and so need not ignore case. */
  digitKeys: z.array(z.string()).optional(),
});

/** What Lastro chose for an object, by names of the source. Where the plan differs from it, a person decided. */
const draftedObject = z.strictObject({
  columns: z.array(z.string()).optional(),
  key: z.array(z.string()).optional(),
  /** The columns of a view that are not compared exactly; `*` for the whole view. */
  inexact: z.array(z.string()).optional(),
});

const generated = z.strictObject({
  /** SHA-256 of each file as it was generated. */
  files: z.record(z.string().regex(/^(\w+\/)*[^/\\]+$/, 'expected a path inside the folder'), z.string()),
  /** See `entriesHash`. Plans of releases up to 0.10.0 have none until their next update. */
  entries: z.string().optional(),
  objects: z.record(z.string(), draftedObject),
  /** Tables that are neither planned nor excluded: an older plan lacked them, or they may hold what was left out. */
  undecided: z.array(z.string()),
  /** The names of the columns that were left out of tables that have since vanished from the source. */
  withheld: z.array(z.string()).optional(),
  /** The `source.model` of each version that this plan was updated from. */
  updatedFrom: z.array(z.string()),
});

export const languageShape = z.strictObject({
  name: z.string().min(1),
  dateFormat: z.enum(dateFormats),
  firstWeekday: z.int().min(1).max(7),
});

/** Valid names for a migration. The name is also that of its schema in the target. */
export const planName = /^[a-z][a-z0-9_]{0,40}$/;

const planShape = z.strictObject({
  version: z.literal(1),
  name: z.string().regex(planName, 'expected lower-case letters, digits and _'),
  source: z.strictObject({
    server: z.string(),
    database: z.string(),
    collation: z.string(),
    /** SHA-256 of the source's model: tables, columns, keys, views. */
    model: z.string(),
    /** The settings with which the source is read. Plans of releases up to 0.10.0 have none, and use `us_english`. */
    language: languageShape.optional(),
  }),
  // Plans of releases up to 0.9.0 have neither `options` nor `generated`.
  options: planOptions.optional(),
  tables: z.array(planTable).min(1),
  views: z.array(planView),
  sequences: z.array(z.strictObject({ source: z.string(), target: z.string() })).default([]),
  accepted: z.array(acceptedLoss),
  generated: generated.optional(),
});

export type Plan = z.output<typeof planShape>;
export type RecordedOptions = z.output<typeof planOptions>;
export type DraftedObject = z.output<typeof draftedObject>;
export type PlanTable = z.output<typeof planTable>;
export type PlanColumn = z.output<typeof planColumn>;
export type ViewColumn = z.output<typeof viewColumn>;
export type PlanView = z.output<typeof planView>;

/** Whether the stand-in serves a view without its columns and rows, so that there is nothing to compare it with. */
export const isUnevaluated = ({ manual, columns }: PlanView): boolean =>
  manual === true && columns.length === 1 && columns[0]?.source === placeholderColumn;

/** Whether `plan --update` has written the plan. Only then may a run replace what its earlier files created. */
export const isUpdated = ({ generated }: Plan): boolean => (generated?.updatedFrom.length ?? 0) > 0;

export const planFile = 'plan.json';

/** The target schemas of a plan. */
export const schemasOf = ({ name, tables, views, sequences }: Plan): string[] => [
  ...new Set([name, ...[...tables, ...views, ...sequences].map(({ target }) => target.split('.')[0] ?? '')]),
];

/** Reads the plan of a folder. @throws ExpectedError naming each mistake */
export const readPlan = async (folder: string, notify?: OnNotice): Promise<Plan> => {
  const path = join(folder, planFile);
  const text = await readTextFile(path).catch(() => {
    throw new ExpectedError(`Cannot read ${path}. Create a plan with \`lastro migrate plan\``);
  });
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    throw new ExpectedError(`${path} is not valid JSON: ${messageOf(error)}`);
  }
  for (const { pointer, message } of readJsonText(text).violations) {
    notify?.(keyRepeatedNotice({ path, pointer, message }));
  }

  const { data, error } = planShape.safeParse(json);
  if (data) return data;
  const mistakes = error.issues.map(({ path: at, message }) => `  /${at.join('/')}: ${message}`);
  throw new ExpectedError(`${path} is not a valid migration plan:\n${mistakes.join('\n')}`);
};

/** The entry that accepts a finding: its own, or else the one for its whole kind, such as `cut:*`. */
export const acceptanceOf = (
  accepted: Plan['accepted'],
  finding: string,
): Plan['accepted'][number] | undefined =>
  accepted.find((each) => each.finding === finding) ??
  accepted.find((each) => each.finding === finding.replace(/:.*/s, ':*'));
