import { hash } from 'node:crypto';
import { ExpectedError } from '../../platform/errors.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { defineNotice, type Notice } from '../../shared/notice.ts';
import { conversionNotices, requireNoParsedDates } from './conversions.ts';
import { nameOf, type SourceModel } from './model.ts';
import type { Plan, PlanColumn } from './plan-file.ts';
import { matchesAny, unmatchedPatterns } from './selection.ts';

// The entries of plan.json that have no effect, or none until `plan --update` has written the SQL again.

const shapeOf = (columns: readonly PlanColumn[]): string[][] =>
  columns.map(({ source, type, target, targetType }) => [source, type, target, targetType]);

/** Hashes the entries that the generated SQL follows. Plans store the hash, so its fields must never change. */
export const entriesHash = ({ source, options, tables, views, sequences }: Plan): string => {
  const entries = {
    collation: source.collation,
    options,
    tables: tables.map((each) => [
      each.source,
      each.target,
      each.identity,
      shapeOf(each.columns),
      shapeOf(each.computed),
    ]),
    views: views.map((each) => [each.source, each.target, shapeOf(each.columns)]),
    sequences,
  };
  return hash('sha256', canonicalJson(JSON.parse(JSON.stringify(entries))), 'hex');
};

const entriesUnappliedNotice = defineNotice({
  code: 'migrate.entries_unapplied',
  harmlessBecause: 'The target follows its files, and no proof passes until the plan is updated.',
  message: () =>
    'The options, names, types or objects of plan.json were edited after ddl/ and views/ were written, and the target follows those files. Run `lastro migrate plan --update`.',
});

/** Says so if plan.json has edits that only an update applies. */
export const unappliedEntries = (plan: Plan): Notice[] => {
  const recorded = plan.generated?.entries;
  if (recorded === undefined || recorded === entriesHash(plan)) {
    return [];
  }

  return [entriesUnappliedNotice()];
};

const repeatedIn = (names: readonly string[]): string[] => [
  ...new Set(names.filter((name, at) => names.indexOf(name) !== at)),
];

const optionUnmatchedNotice = defineNotice({
  code: 'migrate.option_unmatched',
  harmlessBecause: 'The option matches nothing in the source, so no table or column depends on it.',
  message: ({ text }: { text: string }) => `An option in plan.json has no effect. ${text}.`,
});

const tableStaysPlannedNotice = defineNotice({
  code: 'migrate.table_stays_planned',
  harmlessBecause: 'The table is still copied and proven, so no data is left behind.',
  message: ({ name }: { name: string }) =>
    `${name} stays in the plan, although "include" does not match it. To leave it out, run \`lastro migrate plan --update\` with --exclude.`,
});

const optionNotices = ({ options, tables }: Plan, model: SourceModel): Notice[] => {
  const { include = [], digitKeys = [] } = options ?? {};
  const columns = new Set(
    model.tables.flatMap((table) => table.columns.map(({ name }) => `${nameOf(table)}.${name}`)),
  );
  const unmatched = [
    ...unmatchedPatterns(model, options ?? {}),
    ...digitKeys
      .filter((key) => !columns.has(key))
      .map((key) => `No column of ${model.database} is named "${key}"`),
  ];

  const outside = model.tables
    .filter((table) => include.length > 0 && !matchesAny(table, include))
    .map(nameOf)
    .filter((name) => tables.some(({ source }) => source === name));

  return [
    ...unmatched.map((text) => optionUnmatchedNotice({ text })),
    ...outside.map((name) => tableStaysPlannedNotice({ name })),
  ];
};

const acceptanceUnknownNotice = defineNotice({
  code: 'migrate.acceptance_unknown',
  harmlessBecause: 'The entry accepts nothing, so every real finding still stops the proof.',
  message: ({ finding }: { finding: string }) =>
    `plan.json accepts ${finding}, which is no finding that this plan can accept. \`lastro migrate validate\` names those.`,
});

const acceptanceRepeatedNotice = defineNotice({
  code: 'migrate.acceptance_repeated',
  harmlessBecause: 'The finding is accepted either way.',
  message: ({ finding }: { finding: string }) =>
    `plan.json accepts ${finding} more than once. Only the first entry counts.`,
});

const acceptanceNotices = ({ accepted, tables, views }: Plan): Notice[] => {
  const subjects = tables.flatMap(({ source, columns }) =>
    columns.map((column) => `${source}.${column.source}`),
  );
  const possible = new Set([
    ...['cut', 'unstorable', 'converted'].flatMap((kind) =>
      ['*', ...subjects].map((name) => `${kind}:${name}`),
    ),
    ...tables.map(({ source }) => `row-security:${source}`),
    ...[{ source: '*' }, ...tables].map(({ source }) => `case:${source}`),
    ...[{ source: '*' }, ...views].map(({ source }) => `view:${source}`),
  ]);
  const findings = accepted.map(({ finding }) => finding);

  return [
    ...findings
      .filter((finding) => !possible.has(finding) && !/^(key|collision|file|time-zone):/.test(finding))
      .map((finding) => acceptanceUnknownNotice({ finding })),
    ...repeatedIn(findings).map((finding) => acceptanceRepeatedNotice({ finding })),
  ];
};

export const entryNotices = (plan: Plan, model: SourceModel): Notice[] => [
  ...unappliedEntries(plan),
  ...optionNotices(plan, model),
  ...acceptanceNotices(plan),
  ...conversionNotices(plan),
];

/** @throws ExpectedError if entries of the plan's tables contradict each other, so that no row could be copied */
export const requireConsistent = (plan: Plan): void => {
  const { tables } = plan;
  requireNoParsedDates(plan);

  const repeated = [
    ...repeatedIn(tables.map(({ source }) => source)),
    ...repeatedIn(tables.map(({ target }) => target)),
    ...tables.flatMap((table) => repeatedIn(table.columns.map(({ target }) => `${table.target}.${target}`))),
  ];
  if (repeated.length > 0) {
    throw new ExpectedError(`plan.json has ${repeated.join(', ')} more than once`, 1);
  }

  for (const { source, key, columns } of tables) {
    const unknown = key.find((name) => !columns.some(({ target }) => target === name));
    if (unknown !== undefined) {
      throw new ExpectedError(
        `The "key" of ${source} in plan.json has ${unknown}, which is the "target" of none of its columns. After a rename, run \`lastro migrate plan --update\``,
        1,
      );
    }
  }
};
