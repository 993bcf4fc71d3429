import { ExpectedError } from '../../platform/errors.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { MigrateRequest } from '../copy/deps.ts';
import { readsLocalTime } from '../plan/design.ts';
import { digitColumns } from '../plan/digit-keys.ts';
import { fileDoubts } from '../plan/file-notices.ts';
import type { Doubt } from '../plan/finding.ts';
import { byName, type SourceModel } from '../plan/model.ts';
import { acceptanceOf, isUnevaluated, type Plan, type PlanView } from '../plan/plan-file.ts';
import type { Certificate } from '../state/certificate.ts';
import { ignoresCase } from '../tsql/collations.ts';
import { quotedPath } from '../tsql/names.ts';
import { isText } from '../tsql/types.ts';
import type { LeftBehind } from './left-behind.ts';

// The reasons to doubt this plan's values or keys although the comparison found no difference. Someone must accept each.

/** The tables with text that ignores case in the source, but not in the target. */
const caseDoubts = async (db: Db, plan: Plan, model: SourceModel): Promise<Doubt[]> => {
  const sources = byName(model.tables);
  const digits = digitColumns(model.tables, plan.options?.digitKeys);
  const insensitive = plan.tables.flatMap(({ source, target, columns, computed }) =>
    [...columns, ...computed].flatMap((column) => {
      const own = sources.get(source)?.columns.find(({ name }) => name === column.source);
      const mattered =
        own && isText(own.type) && ignoresCase(own.collation) && !digits.has(`${source}.${own.name}`);
      return mattered ? { source, name: own.name, path: quotedPath(target), target: column.target } : [];
    }),
  );

  const { rows } = await db.query<{ source: string; names: string }>(
    `SELECT source, string_agg(name, ', ' ORDER BY attnum) AS names
     FROM json_to_recordset($1) AS planned (source text, name text, path text, target text)
     JOIN pg_attribute ON attrelid = to_regclass(path) AND attname = target::name
     JOIN pg_collation c ON c.oid = attcollation AND collisdeterministic GROUP BY source ORDER BY source`,
    [JSON.stringify(insensitive)],
  );
  return rows.map(({ source, names }) => ({
    finding: `case:${source}`,
    words: `Unlike in the source, case counts in ${names}, so = 'maria' does not find MARIA. \`lastro migrate plan --update\` with --collation all makes them ignore case.`,
  }));
};

/** Says what is not compared of a view. An exemption in plan.json takes effect only once it is accepted. */
const uncompared = ({ accepted }: Plan, view: PlanView, model: SourceModel): string | undefined => {
  if (isUnevaluated(view)) {
    return 'Its rows were not compared, because it was written by hand and the stand-in cannot compute them.';
  }

  const isAccepted = acceptanceOf(accepted, `view:${view.source}`) !== undefined;
  if (isAccepted && view.compare === false) {
    return 'Its rows were not compared.';
  }

  const compared = view.columns.filter(({ compare }) => compare !== false || !isAccepted);
  const others = (byName(model.views).get(view.source)?.columns ?? [])
    .map(({ name }) => name)
    .filter((name) => !compared.some(({ source }) => source === name));
  return others.length > 0 ? `These columns were not compared: ${others.join(', ')}.` : undefined;
};

const viewDoubts = (plan: Plan, model: SourceModel, leftBehind: readonly LeftBehind[]): Doubt[] =>
  plan.views
    .filter(({ source }) => !leftBehind.some(({ name }) => name === source))
    .flatMap((view) => {
      const words = uncompared(plan, view, model);
      return words === undefined ? [] : { finding: `view:${view.source}`, words };
    });

/** The source's enabled primary and unique keys that the target lacks. */
const keyDoubts = (model: SourceModel, leftBehind: readonly LeftBehind[]): Doubt[] => {
  const disabled = [...byName(model.tables)].flatMap(([table, { indexes }]) =>
    indexes.flatMap(({ name, isDisabled }) => (isDisabled ? `${table}.${name}` : [])),
  );

  return leftBehind
    .filter(({ kind, name }) => kind === 'key' && !disabled.includes(name))
    .map(({ name }) => ({
      finding: `key:${name}`,
      words: 'The target lacks this key, and so accepts duplicates that the source rejects. Add it to ddl/.',
    }));
};

const timeZoneDoubts = ({ plan, files }: MigrateRequest, { database }: SourceModel): Doubt[] =>
  [...files.before, ...files.after].some(({ sql }) => readsLocalTime(sql)) && !plan.options?.timeZone
    ? [
        {
          finding: `time-zone:${database}`,
          words:
            "Expressions that read the local time use one UTC offset all year. Name the source's zone with `lastro migrate plan --update` and --time-zone.",
        },
      ]
    : [];

/** The doubts that follow from the plan and the target's catalog. */
export const planDoubts = async (
  db: Db,
  request: MigrateRequest,
  model: SourceModel,
  leftBehind: readonly LeftBehind[],
): Promise<Doubt[]> => [
  ...(await caseDoubts(db, request.plan, model)),
  ...keyDoubts(model, leftBehind),
  ...viewDoubts(request.plan, model, leftBehind),
  ...timeZoneDoubts(request, model),
  ...fileDoubts(request.files),
];

/**
 * Returns the doubts as the certificate lists them.
 * @throws ExpectedError if the plan does not accept one
 */
export const acceptedDoubts = (
  plan: Plan,
  doubts: readonly Doubt[],
): NonNullable<Certificate['accepted']> => {
  const judged = doubts.map((doubt) => ({ doubt, entry: acceptanceOf(plan.accepted, doubt.finding) }));
  const open = judged.flatMap(({ doubt, entry }) => (entry ? [] : doubt));

  const [first] = open;
  if (first) {
    const entry = JSON.stringify({ finding: first.finding, by: 'NAME', reason: 'WHY' });
    const lines = [
      'Nothing was signed, because nobody has accepted these findings:',
      ...open.map(({ finding, words }) => `  ${finding}: ${words}`),
      `Resolve each, or add an entry such as ${entry} to "accepted" in plan.json. "${first.finding.replace(/:.*/s, ':*')}" accepts all of its kind`,
    ];
    throw new ExpectedError(lines.join('\n'), 1);
  }

  return judged.flatMap(({ doubt, entry }) =>
    entry ? { ...doubt, acceptedBy: entry.by, reason: entry.reason } : [],
  );
};
