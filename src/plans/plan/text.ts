/** What `lastro plan` prints: text for a terminal, and Markdown for a pull request. */

import { type Diagram, mermaidText } from '../../flows/flows.ts';
import { exampleLines, sumText, type TableDifference } from '../../lake/lake.ts';
import { printable } from '../../platform/cli/table.ts';
import { keepNodes } from '../../shared/diagram.ts';
import type { NoticeText } from '../../shared/notice.ts';
import { counted } from '../../shared/wording/counted.ts';
import type { PlannedTable } from './plan.ts';

const changeText = ({
  isNew,
  rows,
  rowsBefore,
  added,
  changed,
  removed,
  columns,
}: TableDifference): string => {
  if (isNew)
    return `a new table with ${counted(rows, 'row')}: ${columns.map(({ column }) => column).join(', ')}`;

  const parts = columns.map(({ column, before, after }) => {
    if (before === null) return `+ ${column}`;
    return after === null ? `- ${column}` : `${column}: ${before} → ${after}`;
  });
  const verb = changed === 1 ? 'changes' : 'change';
  if (changed > 0) parts.push(`${changed.toLocaleString('en-US')} of ${counted(rowsBefore, 'row')} ${verb}`);
  if (added > 0) parts.push(`${counted(added, 'row')} added`);
  if (removed > 0) parts.push(`${counted(removed, 'row')} removed`);

  return parts.join(', ');
};

const resultText = ({ state, difference, liftedMasks }: PlannedTable): string => {
  if (state === 'failed') return 'would fail';
  if (state === 'removed') return 'keeps its rows, and is no longer refreshed';
  if (state === 'not-compared') return 'not compared';
  return (difference && changeText(difference)) || (liftedMasks ? 'the same rows' : 'no change');
};

const detailLines = ({
  detail,
  difference,
  liftedMasks = [],
  alerts = [],
  notes = [],
  wasStale,
  reason,
}: PlannedTable): string[] => [
  ...(detail?.split('\n').filter(Boolean) ?? []),
  ...liftedMasks.map(({ column, before, after }) => `lifts the mask of ${column}: ${before} → ${after}`),
  ...(wasStale && reason !== 'stale anyway'
    ? ['it was stale anyway, so this includes the data that arrived since']
    : []),
  ...notes,
  ...alerts.map(
    ({ name, severity, rows }) => `would fire ${severity.toUpperCase()}: ${name} (${counted(rows, 'row')})`,
  ),
  ...(difference?.sums.map(sumText) ?? []),
];

const summary = (tables: readonly PlannedTable[]): string => {
  if (tables.length === 0) return 'No table would change.';

  const count = (state: PlannedTable['state']): number =>
    tables.filter((each) => each.state === state).length;
  const parts = [`${counted(count('changed'), 'table')} would change`];
  if (count('failed') > 0) parts.push(`${count('failed')} would fail`);
  if (count('not-compared') > 0) parts.push(`${count('not-compared')} not compared`);
  if (count('removed') > 0) parts.push(`${counted(count('removed'), 'definition')} removed`);

  const lifted = tables.flatMap(({ liftedMasks = [] }) => liftedMasks).length;
  if (lifted > 0) parts.push(`${counted(lifted, 'mask')} lifted`);
  return `${parts.join(', ')}.`;
};

/** A table with many sources has a long reason, which should not widen every line. */
const maxPadding = 32;

export const planText = (tables: readonly PlannedTable[], warnings: readonly NoticeText[] = []): string => {
  const padded = (each: PlannedTable, field: 'table' | 'reason'): string =>
    each[field].padEnd(Math.min(maxPadding, Math.max(...tables.map((other) => other[field].length))));

  const lines = tables.flatMap((each) => {
    const details = [...detailLines(each), ...(each.difference ? exampleLines(each.difference) : [])];
    const title = `${padded(each, 'table')}  ${padded(each, 'reason')}  ${resultText(each)}`;
    return [title, ...details.map((line) => `  ${line}`)];
  });
  return [...lines, ...warnings.map((warning) => `warning: ${warning}`), summary(tables)]
    .map(printable)
    .join('\n');
};

/** Keeps names and errors from being read as markup. An underscore inside a word is none. */
const escaped = (text: string): string => printable(text).replace(/[\\`*[\]<>|&~$@]|\b_|_\b/g, '\\$&');

/** Mermaid's default limit (`maxEdges`). It draws no diagram that has more. */
const maxEdges = 500;

/** Draws the planned tables, with what they read and what reads them. Those that would change have a thick border. */
const diagramLines = (tables: readonly PlannedTable[], diagram: Diagram): string[] => {
  const planned = new Set(tables.map(({ table }) => table));
  const sources = new Set(diagram.flatMap(({ id, reads }) => (planned.has(id) ? reads : [])));
  const part = keepNodes(
    diagram,
    ({ id, reads }) => planned.has(id) || sources.has(id) || reads.some((source) => planned.has(source)),
  );

  const edges = part.flatMap(({ reads }) => reads).length;
  if (edges === 0 || edges > maxEdges) return [];

  const changed = tables.filter(({ state }) => state !== 'unchanged').map(({ table }) => table);
  return ['', '```mermaid', mermaidText(part, changed), '```'];
};

export const planMarkdown = (
  tables: readonly PlannedTable[],
  warnings: readonly NoticeText[],
  diagram: Diagram,
): string => {
  const rows = tables.map((each) => {
    const result = each.state === 'failed' ? '**would fail**' : escaped(resultText(each));
    const cells = [
      escaped(each.table),
      escaped(each.reason),
      [result, ...detailLines(each).map(escaped)].join('<br>'),
    ];
    return `| ${cells.join(' | ')} |`;
  });
  const table = rows.length > 0 ? ['', '| Table | Reason | Change |', '|---|---|---|', ...rows] : [];

  const listed =
    warnings.length > 0 ? ['', '**Warnings**', '', ...warnings.map((text) => `- ${escaped(text)}`)] : [];

  return ['### Lastro plan', '', summary(tables), ...table, ...listed, ...diagramLines(tables, diagram)].join(
    '\n',
  );
};
