import { keepsLinkedRows, periodText } from '../../lake/lake.ts';
import { type CliContext, write, writeOutput } from '../../platform/cli/context.ts';
import { usesSandbox } from '../../platform/real-systems.ts';
import { counted } from '../../shared/wording/counted.ts';
import type { TableDocument } from '../../signed-pdf/signed-pdf.ts';
import { type OutOptions, writeDocument } from '../command-output.ts';
import { type ErasureRule, pathTexts } from '../erasure-rules.ts';
import { archivePeriodText, deskPeriodText } from '../retention-command.ts';
import type { Language } from '../wording.ts';
import { recordDocument } from './document.ts';
import { type ProcessingRecord, readProcessingRecord } from './record.ts';

const markdownTable = (head: readonly string[], rows: readonly (readonly (string | null)[])[]): string =>
  [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => (cell ?? '–').replace(/[|\n]/g, ' ')).join(' | ')} |`)
    .join('\n');

const minimumText = ({ retain }: ErasureRule, keptWith: readonly string[]): string | null => {
  const periods = keptWith.map((table) => `as long as its linked rows in ${table}`);
  if (retain) {
    periods.unshift(
      `${counted(retain.days, 'day')} after ${retain.from}${keepsLinkedRows(retain) ? ', with its linked rows' : ''}`,
    );
  }
  return periods.join('; ') || null;
};

const erasureSection = ({
  lake,
  tablePeriods,
}: Pick<ProcessingRecord, 'lake' | 'tablePeriods'>): string[] => {
  const rows = lake.flatMap(({ table, rules, keptWith }) => {
    const period = tablePeriods.find((each) => each.table === table);
    const deleted = period ? periodText(period) : null;
    if (rules.length === 0) return [[table, 'none declared', null, null, deleted]];

    return rules.map((rule) => [
      table,
      pathTexts(rule).join(' or ') || `${rule.column} (broken link)`,
      rule.action === 'follow' ? 'follows its sources' : rule.action,
      minimumText(rule, keptWith),
      deleted,
    ]);
  });

  const head = ['Table', 'Path to a CPF', 'On erasure', 'Kept at least', 'Deleted'];
  return rows.length > 0 ? ['## Erasure by table', markdownTable(head, rows)] : [];
};

const otherTablesSection = (tables: readonly string[]): string[] => {
  if (tables.length === 0) return [];

  return [
    '## Tables with no declared personal data',
    'Check these tables. If one is about people, declare its personal columns in the policy file.',
    tables.map((table) => `- ${table}`).join('\n'),
  ];
};

const englishMarkdown = ({
  controller,
  areas,
  tablePeriods,
  recipients,
  activities,
  lake,
  otherTables,
}: ProcessingRecord): string =>
  [
    '# Record of processing activities (LGPD, art. 37)',
    `Controller: ${controller}`,
    '## Retention periods by area',
    markdownTable(
      ['Area', 'Desk orders', 'Archived DynamoDB orders'],
      areas.map((area) => [area.areaId, deskPeriodText(area), archivePeriodText(area)]),
    ),
    ...(tablePeriods.length === 0
      ? []
      : [
          '## Retention periods by table',
          markdownTable(
            ['Table', 'Rows are deleted'],
            tablePeriods.map((period) => [period.table, periodText(period)]),
          ),
        ]),
    ...erasureSection({ lake, tablePeriods }),
    ...otherTablesSection(otherTables),
    '## Recipients',
    markdownTable(
      ['Recipient and data', 'Hosts'],
      recipients.map(({ about, hosts }) => [about, hosts.join(', ')]),
    ),
    ...activities.flatMap(({ name, purpose, people, ground, retention, columns, store }) => [
      `## ${name}`,
      `- Purpose: ${purpose}\n- People: ${people}\n- Ground: ${ground}\n- Retention: ${retention}`,
      markdownTable(
        ['Place', 'On erasure'],
        [
          ...columns.map(({ table, column, erasure }) => [`${table}.${column}`, erasure]),
          ...store.map(({ prefix, about, erasure }) => [`${prefix} (${about})`, erasure]),
        ],
      ),
    ]),
    ...lake.flatMap(
      ({
        table,
        about,
        readers,
        purposes,
        columns,
        undeclared,
        publications,
        derivedFrom,
        sourceGrounds,
      }) => [
        `## ${table}`,
        `- About: ${about}\n- Readers: ${readers}\n- Unmasked for: ${purposes.join('; ') || 'no purpose'}`,
        ...(derivedFrom.length > 0 ? [`It is derived from ${derivedFrom.join(', ')}.`] : []),
        ...(sourceGrounds ? [`Ground of its sources: ${sourceGrounds.join('; ')}`] : []),
        ...publications.map((name) => `The publication ${name} copies it.`),
        ...undeclared.map(
          (column) => `**Undeclared:** ${column} has CPFs, and is neither masked nor erased.`,
        ),
        markdownTable(
          ['Column', 'Shown', 'On erasure', 'Retention', 'Ground'],
          columns.map(({ column, shown, erase, retention, ground }) => [
            column,
            shown,
            erase,
            retention,
            ground,
          ]),
        ),
      ],
    ),
  ].join('\n\n');

const documentMarkdown = ({ title, facts, notes, sections }: TableDocument): string =>
  [
    `# ${title}`,
    facts.map(([name, text]) => `- ${name}: ${text}`).join('\n'),
    ...notes,
    ...sections
      .filter(({ rows }) => rows.length > 0)
      .flatMap(({ title, columns, rows }) => [
        `## ${title}`,
        markdownTable(
          columns.map(([name]) => name),
          rows,
        ),
      ]),
  ].join('\n\n');

/** Implements `lastro access record`. */
export const recordCommand = async (
  context: CliContext,
  { language, out, ...options }: OutOptions & { language: Language },
): Promise<void> => {
  const config = context.config();
  if (config.OIDC_ISSUER === undefined && !usesSandbox(config))
    await write(
      context.stderr,
      "lastro: OIDC_ISSUER is not set, so recipients may be missing. Run this with the API's settings, or use GET /v1/privacy/record.\n",
    );

  const record = await readProcessingRecord({ config, db: await context.postgres() });
  const document = recordDocument(record, config, new Date());

  const text = language === 'pt' ? documentMarkdown(document) : englishMarkdown(record);
  if (out === undefined || out === '-') return writeOutput(context, options.json, record, text);
  await writeDocument(context, { ...options, out }, { text: `${text}\n`, document: () => document });
};
