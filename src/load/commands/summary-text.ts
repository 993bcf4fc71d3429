import { checkedTexts, formatText, skippedTexts } from '../../files/files.ts';
import { printable, table } from '../../platform/cli/table.ts';
import type { Progress } from '../../platform/jobs/runs.ts';
import { sumOf } from '../../shared/sum.ts';
import { counted } from '../../shared/wording/counted.ts';
import { valuesText } from '../replacing/file-values.ts';
import type { FileSummary, LoadSummary } from '../summary.ts';
import { quarantineOf } from '../writing/quarantine.ts';

const maxFilesShown = 20;

const changeTexts = { grew: ' added since its last load', corrected: ', in place of its earlier ones' };

const fileLines = ({
  name,
  rows,
  change,
  leftOut,
  quarantined,
  assumptions,
  rejects,
}: FileSummary): string[] => [
  `${name}: ${counted(rows, 'row')}${change ? changeTexts[change] : ''}${leftOut ? `, and ${leftOut} more left out` : ''}${assumptions ? `; ${formatText(assumptions)}` : ''}`,
  ...(assumptions ? [...skippedTexts(assumptions), ...checkedTexts(assumptions)] : []).map(
    (text) => `  ${text}`,
  ),
  ...(assumptions?.totals && quarantined > 0
    ? ['  the loaded rows may not add up to that total, since these were quarantined:']
    : []),
  ...rejects.map(({ line, message }) => `  line ${line}: ${message}`),
  ...(quarantined > rejects.length ? [`  … and ${counted(quarantined - rejects.length, 'more row')}`] : []),
];

/** Lists all columns in a dry run. Otherwise only those that changed, or whose values needed more than a convention. */
const columnsTable = ({ columns, files, changedColumns, runId }: LoadSummary): string => {
  const rows = columns.flatMap(({ name, type }) => {
    const found = files.flatMap((file) => file.columns.filter((column) => column.name === name));
    const notes = [...new Set(found.map(({ note }) => note).filter(Boolean))];
    const isRoutine = !files.some(({ unusualColumns }) => unusualColumns.includes(name));
    if (runId !== null && isRoutine && !changedColumns.includes(name)) return [];

    return {
      column: name,
      type,
      'in the file': printable(found[0]?.title ?? ''),
      '': printable(notes.slice(0, 3).join('; ')),
    };
  });
  return rows.length > 0 ? table(rows) : '';
};

const previewTable = ({ columns, preview = [] }: LoadSummary): string =>
  table(
    preview.map((row) =>
      Object.fromEntries(columns.map(({ name }) => [name, printable(row[name] ?? '').slice(0, 30)])),
    ),
  );

const replacedTable = ({ replaced = [] }: LoadSummary): string =>
  replaced.length === 0
    ? ''
    : table(
        replaced.map(({ values, files, rowsBefore, rows }) => ({
          value: printable(valuesText(values)),
          files: String(files),
          'old rows': rowsBefore.toLocaleString('en-US'),
          'new rows': rows.toLocaleString('en-US'),
        })),
      );

/** Returns the phrase that says how a load affected existing rows, such as ", replacing 120 rows". */
const effectText = ({ mode, updated, replaced = [] }: LoadSummary): string => {
  if (mode === 'replace') return ', replacing its rows';
  if (updated) return `, ${updated.toLocaleString('en-US')} of them updates`;

  const removed = sumOf(replaced, ({ rowsBefore }) => rowsBefore);
  return removed > 0 ? `, replacing ${counted(removed, 'row')}` : '';
};

/** Explains how to reload skipped files. The rollback command has a run id only if one run loaded all of the files. */
export const readAgainAdvice = ({ mode, alreadyLoaded }: LoadSummary): string => {
  if (mode === 'replace-by')
    return 'To read a day or partition again, load only its files, with --replace-by and --force.';

  const [first = 'RUN', ...others] = new Set(alreadyLoaded.flatMap(({ runId }) => runId ?? []));
  return `To read a file again with other options, first undo its load: lastro load rollback ${others.length === 0 ? first : 'RUN'}`;
};

const resultLines = (summary: LoadSummary): string[] => {
  const { runId, table: name, rows, rowsBefore, quarantined, files } = summary;
  if (files.length === 0 && summary.heldBack) return [`Nothing loaded into ${name}.`];
  if (files.length === 0) return [`Nothing new to load into ${name}.`];

  const how = effectText(summary);
  if (runId === null)
    return [
      `Dry run: would load ${counted(rows, 'row')} into ${name}${how}${quarantined > 0 ? ` and quarantine ${quarantined}` : ''}.`,
      ...(rowsBefore ? [`It would replace ${counted(rowsBefore, 'row')}.`] : []),
    ];

  return [
    `Loaded ${counted(rows, 'row')} into ${name}${how} (${runId}).`,
    ...(quarantined > 0
      ? [
          `Quarantined ${counted(quarantined, 'row')}: lastro sql "FROM ${quarantineOf(name)}"`,
          summary.mode === 'replace-by'
            ? 'To load them, correct the file and run the same command again.'
            : `To load the file with other options or corrected, first undo this load: lastro load rollback ${runId}`,
        ]
      : []),
  ];
};

/** A load's result for the terminal. */
export const summaryText = (summary: LoadSummary): string => {
  const { files, alreadyLoaded, addedColumns, notices, preview = [] } = summary;
  const isPlain = ({ quarantined, assumptions }: FileSummary): boolean =>
    quarantined === 0 && !assumptions?.skipped.length && !assumptions?.totals;
  const shown = files.filter((file, at) => at < maxFilesShown || !isPlain(file));
  const repeated = alreadyLoaded.slice(0, maxFilesShown);
  const hidden = files.length - shown.length + alreadyLoaded.length - repeated.length;
  // With `--replace-by`, the notices explain the row counts, so they are printed after the counts.
  const noticesFollowCounts = summary.mode === 'replace-by';
  const sources = [
    ...shown.flatMap(fileLines),
    ...repeated.map(
      ({ name, runId }) =>
        `${name}: ${runId ? `already loaded by ${runId}` : 'same content as another file, skipped'}`,
    ),
    ...(hidden > 0 ? [`… and ${counted(hidden, 'more file')}`] : []),
    ...(noticesFollowCounts ? [] : notices),
    ...(addedColumns.length > 0 ? [`New columns: ${addedColumns.join(', ')}`] : []),
  ];
  const blocks = [
    sources.map(printable).join('\n'),
    files.length > 0 && columnsTable(summary),
    preview.length > 0 && previewTable(summary),
    replacedTable(summary),
    noticesFollowCounts && notices.map(printable).join('\n'),
    resultLines(summary).join('\n'),
  ];
  return blocks.filter(Boolean).join('\n\n');
};

/** One line of progress, with a bar if the total is known. */
export const progressText = (step: string, { done, total, unit }: Progress, withBar: boolean): string => {
  const name = printable(step.length > 50 ? `${step.slice(0, 12)}…${step.slice(-37)}` : step);
  if (total === undefined) return done > 0 ? `${name}: ${done.toLocaleString('en-US')} ${unit}` : name;
  const bar = withBar ? ` ${'█'.repeat(Math.round((20 * done) / total)).padEnd(20, '░')}` : '';
  return `${name}${bar} ${Math.floor((100 * done) / total)}%`;
};
