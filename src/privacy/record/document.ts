import { archivedOrdersTable } from '../../archive/archive.ts';
import type { Config } from '../../platform/config.ts';
import { type AreaRetention, deskEvidenceDays } from '../../platform/privacy/retention.ts';
import { privacyDocuments } from '../../quorum/quorum.ts';
import { quantity } from '../../shared/wording/formats.ts';
import type { PrivacyDocument } from '../documents.ts';
import { type ErasureRule, pathTexts } from '../erasure-rules.ts';
import { recipientsSection } from '../recipients.ts';
import { activityInPortuguese, dateWords, declaredWords, sourceWords } from '../wording.ts';
import type { ProcessingRecord } from './record.ts';

const monthsWords = (months: number): string =>
  months % 12 === 0 ? quantity(months / 12, 'ano') : quantity(months, 'mês', 'meses');

const expiryWords = ({ months, column }: ProcessingRecord['tablePeriods'][number]): string =>
  `Exclusão ${monthsWords(months)} após ${column}`;

const deskWords = (area: AreaRetention): string => {
  const { months, appliesToDesk } = area;
  if (appliesToDesk && months !== null) return `${monthsWords(months)} após a decisão`;

  const days = deskEvidenceDays(area);
  const own = days === null ? 'O prazo informado pelo parceiro' : `${quantity(days, 'dia')} após a decisão`;
  return months === null ? own : `${own}, e no mínimo ${monthsWords(months)}`;
};

const readersWords: Readonly<Record<string, string>> = {
  admin: 'Administradores',
  lake: 'Quem tem acesso à base analítica',
  all: 'Analistas de todas as áreas',
};

const lakeRow = (
  {
    table,
    readers,
    stated: { purposes },
    columns,
    undeclared,
    publications,
    keptWith,
    derivedFrom,
    sourceGrounds,
  }: ProcessingRecord['lake'][number],
  { tablePeriods }: ProcessingRecord,
): string[] => {
  const expiry = tablePeriods.find((each) => each.table === table);
  const { grounds, period } = declaredWords(table, columns, expiry && expiryWords(expiry), {
    keptWith,
    derivedFrom,
    sourceGrounds,
  });
  const data = [
    ...columns.map(({ column }) => column),
    ...undeclared.map((column) => `${column} (CPFs não declarados)`),
  ];

  return [
    table,
    data.join(', ') || 'Dados brutos da origem',
    [readersWords[readers] ?? readers, ...publications.map((name) => `publicação ${name}`)].join('; '),
    [...purposes, ...grounds].join('; ') || sourceWords(derivedFrom) || 'Não declarada',
    table === archivedOrdersTable ? 'O prazo de guarda da área' : period,
  ];
};

const actionWords: Record<ErasureRule['action'], string> = {
  delete: 'Exclui o registro',
  anonymise: 'Anonimiza o registro',
  keep: 'Mantém o registro',
  follow: 'Segue as tabelas de origem',
};

const erasureSection = ({ lake, tablePeriods }: ProcessingRecord): PrivacyDocument['sections'][number] => ({
  title: 'Eliminação a pedido do titular, por tabela',
  columns: [
    ['Tabela', 0.21],
    ['Caminho até o CPF', 0.34],
    ['Ação', 0.15],
    ['Prazo', 0.3],
  ],
  rows: lake.flatMap(({ table, rules, keptWith, derivedFrom }) => {
    const expiry = tablePeriods.find((each) => each.table === table);

    return rules.map((rule) => [
      table,
      pathTexts(rule).join(' ou ') || `${rule.column} (vínculo inválido)`,
      actionWords[rule.action],
      declaredWords(table, [rule], expiry && expiryWords(expiry), { keptWith, derivedFrom }).period,
    ]);
  }),
});

const tablePeriodsSection = (record: ProcessingRecord): PrivacyDocument['sections'][number] => ({
  title: 'Prazo de guarda por tabela',
  columns: [
    ['Tabela', 0.4],
    ['Prazo', 0.6],
  ],
  rows: record.tablePeriods.map((period) => [period.table, expiryWords(period)]),
});

const otherTablesSection = ({ otherTables }: ProcessingRecord): PrivacyDocument['sections'][number] => ({
  title: 'Tabelas sem dados pessoais declarados',
  columns: [['Tabela', 1]],
  rows: otherTables.map((table) => [table]),
});

/** The record of processing activities in Portuguese, for the regulator: without the database's columns. */
export const recordDocument = (record: ProcessingRecord, config: Config, at: Date): PrivacyDocument => ({
  kind: 'processing_record',
  title: privacyDocuments.processing_record.title,
  facts: [
    ['Controlador', record.controller],
    ['Emitido em', dateWords(at)],
    ['Fundamento', 'Lei 13.709/2018 (LGPD), art. 37'],
  ],
  notes: [
    'Este registro abrange os sistemas de ordens de assinatura e a base analítica. Uma guarda legal suspende os prazos dos registros em litígio.',
  ],
  sections: [
    {
      title: 'Operações',
      columns: [
        ['Operação', 0.15],
        ['Finalidade', 0.22],
        ['Titulares', 0.2],
        ['Base legal', 0.22],
        ['Prazo', 0.21],
      ],
      rows: record.activities.map((activity) => {
        const { name, purpose, people, ground, retention } = activityInPortuguese(activity.name, config);
        return [name, purpose, people, ground, retention];
      }),
    },
    {
      title: 'Prazo de guarda por área',
      columns: [
        ['Área', 0.15],
        ['Ordens de assinatura', 0.45],
        ['Ordens arquivadas de outros sistemas', 0.4],
      ],
      rows: record.areas.map((area) => [
        area.areaId,
        deskWords(area),
        area.months === null ? 'Sem prazo' : `${monthsWords(area.months)} após a última alteração`,
      ]),
    },
    recipientsSection('Destinatários', record.recipients),
    {
      title: 'Tabelas da base analítica com dados pessoais',
      columns: [
        ['Tabela', 0.21],
        ['Dados', 0.17],
        ['Quem lê', 0.16],
        ['Finalidades e base legal', 0.28],
        ['Prazo', 0.18],
      ],
      rows: record.lake.map((table) => lakeRow(table, record)),
    },
    erasureSection(record),
    ...(record.otherTables.length > 0 ? [otherTablesSection(record)] : []),
    ...(record.tablePeriods.length > 0 ? [tablePeriodsSection(record)] : []),
  ],
});
