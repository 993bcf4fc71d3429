import { plainCount } from '../../shared/wording/counted.ts';
import type { Assessment } from '../assess/assess.ts';
import { caseAdvice, failingSearches } from '../plan/collation-advice.ts';
import type { Finding } from '../plan/finding.ts';
import { languageText } from '../tsql/language.ts';

const headings = {
  refused: 'Refused: resolve these before migrating',
  manual: 'Manual work: the target lacks these until you write them',
  loses: 'Loses: values change; accept these losses in the plan',
  case: 'Case: text stops ignoring case; resolve these, or accept them in the plan',
  differs: 'Differs: values are kept, but the target behaves differently',
};

/** Number of objects named in a summary. */
const maxNames = 5;

const objectOf = ({ id }: Finding): string => id.slice(id.indexOf(':') + 1);

const topicOf = ({ id }: Finding): string => id.slice(0, id.indexOf(':'));

/** A finding's words without the list of columns that differs from table to table. */
const commonWords = (finding: Finding): string =>
  ({
    case: 'Queries compare text outside keys case-sensitively in the target, unlike in the source',
    search: `Before PostgreSQL 18, ${failingSearches} on columns that ignore case`,
    padding: "LIKE 'abc' does not find a char value that is padded with blanks, unlike in the source",
  })[topicOf(finding)] ?? finding.words;

/** The advice on case, if some column stops ignoring it. */
export const collationAdvice = (findings: readonly Finding[], targetVersion?: number): string[] =>
  findings.some((each) => topicOf(each) === 'case') ? [caseAdvice(targetVersion)] : [];

export const nullOrderAdvice =
  "NULL sorts last in PostgreSQL: in the application's ORDER BY, write NULLS FIRST, or DESC NULLS LAST.";

export const bitAdvice = (bitColumns: number): string[] =>
  bitColumns > 0
    ? [
        "A bit column becomes boolean: in the application's queries, ativo = 1 fails. Write ativo = '1', which both databases accept.",
      ]
    : [];

const patternAdvice = `Check the application's queries: PostgreSQL's LIKE has no character classes, so LIKE '[AB]%' looks for the brackets themselves.
  → Write nome COLLATE "und-x-icu" ~* '^[AB]', or ~ to respect case. Translated views and checks need no change`;

const findingText = ({ id, words, values, sql, advice }: Finding): string =>
  `  ${id}${values === undefined ? '' : `: ${plainCount(values, id.startsWith('untrusted:') ? 'violating row' : 'value')}`}\n    ${words}\n    → ${advice}${sql ? `\n    ${sql}` : ''}`;

/** Returns one paragraph for each set of findings that differ only in their object. */
const summaries = (findings: readonly Finding[]): string[] => {
  const groups = Map.groupBy(findings, (each) =>
    [topicOf(each), commonWords(each), each.advice, each.values === 0 ? '' : each.sql].join('\n'),
  );

  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (!first || group.length === 1) return group.map(findingText);

    const names = group.slice(0, maxNames).map(objectOf).join(', ');
    const more = group.length > maxNames ? ` and ${group.length - maxNames} more (--all lists them)` : '';
    return `  ${topicOf(first)} (${group.length}): ${names}${more}\n    ${commonWords(first)}\n    → ${first.advice}`;
  });
};

const inventoryText = ({ inventory }: Assessment): string => {
  const row = (kind: string, ...cells: (string | number)[]): string =>
    `${kind.padEnd(20)}${cells.map((cell) => String(cell).padStart(13)).join('')}`;
  const rows = [...Map.groupBy(inventory, ({ kind }) => kind)].map(([kind, items]) =>
    row(
      kind,
      ...['moved', 'manual', 'left-behind'].map(
        (status) => items.filter((item) => item.status === status).length,
      ),
    ),
  );
  return [row('', 'moved', 'manual work', 'left behind'), ...rows].join('\n');
};

/** Formats an assessment. Refusals and losses are always listed one by one, because each must be settled. */
export const assessmentText = (assessment: Assessment, { all = false }: { all?: boolean } = {}): string => {
  const { database, server, tables, views, rows, findings, inventory, rehearsal, maxLobKb } = assessment;

  const manual = new Set(inventory.filter(({ status }) => status === 'manual').map(({ name }) => name));
  const sections = Map.groupBy(findings, (each): string => {
    if (each.kind !== 'differs') return each.kind;
    if (manual.has(objectOf(each))) return 'manual';
    return topicOf(each) === 'case' ? 'case' : 'differs';
  });
  const groups = Object.entries(headings).flatMap(([section, heading]) => {
    const own = sections.get(section);
    if (!own) return [];

    const isFull = all || section === 'refused' || section === 'loses';
    return [heading, ...(isFull ? own.map(findingText) : summaries(own))].join('\n');
  });

  const languageLine = `The source is read in ${languageText(assessment.language)}. If the applications use another language, pass --source-language.`;
  return [
    ...collationAdvice(findings, assessment.targetVersion),
    `${database} on ${server}: ${plainCount(tables, 'table')}, ${plainCount(views, 'view')}, about ${plainCount(rows, 'row')}${maxLobKb > 0 ? `, large objects of up to ${maxLobKb} kB` : ''}\n${languageLine}`,
    ...(assessment.caveats ?? []).map((caveat) => `Warning: ${caveat}`),
    inventoryText(assessment),
    rehearsal
      ? `Rehearsed ${plainCount(rehearsal.statements, 'statement')} on the target and evaluated ${plainCount(rehearsal.expressions, 'expression')} and ${plainCount(rehearsal.views, 'view')} in both databases.`
      : 'Nothing was rehearsed on a target.',
    ...groups,
    patternAdvice,
    nullOrderAdvice,
    ...bitAdvice(assessment.bitColumns),
  ].join('\n\n');
};
