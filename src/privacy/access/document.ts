import type { Config } from '../../platform/config.ts';
import { privacyDocuments } from '../../quorum/quorum.ts';
import { statusWords } from '../../reports/reports.ts';
import { timeInBrazil } from '../../shared/brazil-time.ts';
import { maskText } from '../../shared/mask.ts';
import { quantity } from '../../shared/wording/formats.ts';
import { instrumentKinds, reais } from '../../shared/wording/mandates.ts';
import type { Section } from '../../signed-pdf/signed-pdf.ts';
import type { PrivacyDocument } from '../documents.ts';
import { recordText } from '../lake-record.ts';
import { recipientsSection } from '../recipients.ts';
import { searchesDynamoDb } from '../unarchived-orders.ts';
import {
  activityInPortuguese,
  dateWords,
  declaredWords,
  documentWords,
  namedRowsNote,
  unarchivedOrdersNote,
  unlinkedRowsNote,
} from '../wording.ts';
import type { SubjectReport } from './answer.ts';
import { banksTables } from './banks-tables.ts';
import { readActions } from './readers.ts';

// The answer as the person receives it. It takes only fields that are the person's own: no free text, file name or
// name of staff, since each can be somebody else's personal data.

type Row = Record<string, unknown>;

const distinct = (values: readonly unknown[]): string[] => [
  ...new Set(
    values.flatMap((value) => (value === null || value === undefined || value === '' ? [] : [String(value)])),
  ),
];

const amountWords = (cents: unknown): string => (typeof cents === 'number' ? reais(String(cents / 100)) : '');

const civilWords: Readonly<Record<string, string>> = {
  single: 'Solteiro(a)',
  unmarried: 'Não casado(a)',
  married_separate_property: 'Casado(a), com separação de bens',
  married: 'Casado(a)',
  separated: 'Separado(a)',
  divorced: 'Divorciado(a)',
  widowed: 'Viúvo(a)',
  full: 'Plena',
  assisted: 'Assistido(a)',
  represented: 'Representado(a)',
  true: 'Sim',
  false: 'Não',
};

const identitySection = ({ mandates, currentOrders, emails, archive }: SubjectReport): Section => {
  const archived = (archive.participantMetadata as Row[]).map(({ metadados }) => metadados as Row | null);
  const sources = [
    ...mandates.record.map(({ content }) => content),
    ...mandates.companies.flatMap(({ entries }) => entries),
    ...currentOrders.flatMap(({ contacts, declared }) => [...contacts, ...declared]),
    ...emails.map(({ to }) => ({ email: to })),
    ...(archive.orders as Row[]).map(({ ownName }) => ({ name: ownName })),
    ...archived.flatMap((entry) => [entry, entry?.['_atributos']]),
  ] as (Row | null | undefined)[];
  const valuesOf = (...keys: string[]): string[] =>
    distinct(
      sources.flatMap((source) =>
        keys.map((key) => source?.[key]).filter((value) => typeof value !== 'object'),
      ),
    );
  const wordsOf = (key: string): string[] => valuesOf(key).map((value) => civilWords[value] ?? value);

  const fields: [string, string[]][] = [
    ['Nome', valuesOf('name', 'nome')],
    ['E-mail', valuesOf('email')],
    ['Telefone', valuesOf('phone', 'telefone')],
    ['Nascimento', valuesOf('born', 'birthDate').map(dateWords)],
    ['Estado civil', wordsOf('maritalStatus')],
    ['Separação de bens', wordsOf('separateProperty')],
    ['Capacidade civil', wordsOf('capacity')],
    ['Emancipação', wordsOf('emancipated')],
    ['Falecimento registrado', wordsOf('deceased')],
    ['Data do falecimento', valuesOf('diedOn').map(dateWords)],
  ];
  return {
    title: 'Seus dados, atuais e anteriores',
    columns: [
      ['Dado', 0.25],
      ['Valor', 0.75],
    ],
    rows: fields.filter(([, values]) => values.length > 0).map(([name, values]) => [name, values.join('; ')]),
  };
};

const companiesSection = ({ mandates }: SubjectReport): Section => {
  const rows = mandates.companies.toReversed().flatMap(({ cnpj, name, current, entries, instruments }) =>
    entries.map(({ role, title, from, until, upTo, instrument }) => {
      const kind = instruments.find(({ id }) => id === instrument)?.kind;
      const term = distinct([from && `de ${dateWords(from)}`, until && `até ${dateWords(until)}`]).join(' ');
      const position = distinct([
        title ?? role,
        kind && `conforme ${instrumentKinds[kind].toLowerCase()}`,
        upTo && `até ${reais(upTo)}`,
      ]).join(', ');
      return { cells: [name, documentWords(cnpj), position, term || 'Sem datas'], current };
    }),
  );

  return {
    title: 'Empresas que você representa ou representou',
    columns: [
      ['Empresa', 0.27],
      ['CNPJ', 0.2],
      ['Função', 0.21],
      ['Mandato', 0.2],
      ['Registro', 0.12],
    ],
    rows: [...Map.groupBy(rows, ({ cells }) => cells.join('\n')).values()].map((same) => [
      ...(same[0]?.cells ?? []),
      same.some(({ current }) => current) ? 'Atual' : 'Anterior',
    ]),
  };
};

const ordersSection = ({ currentOrders }: SubjectReport): Section => ({
  title: 'Ordens de assinatura',
  columns: [
    ['Data', 0.12],
    ['Contrato e empresa', 0.27],
    ['Valor', 0.16],
    ['Seu papel', 0.18],
    ['Situação', 0.14],
    ['Guarda até', 0.13],
  ],
  rows: currentOrders.map(
    ({ createdAt, contractId, company, amountCents, roles, signatures, state, retainedUntil }) => [
      dateWords(createdAt),
      distinct([contractId, company?.name]).join(', ') || 'Sem contrato',
      amountWords(amountCents),
      distinct([...roles, ...signatures.map(({ signedAt }) => `assinou em ${dateWords(signedAt)}`)]).join(
        ', ',
      ) || 'citado',
      statusWords[state] ?? state,
      retainedUntil ? dateWords(new Date(retainedUntil).toISOString().slice(0, 10)) : '',
    ],
  ),
});

const archiveSection = ({ archive }: SubjectReport, config: Config): Section => ({
  title: searchesDynamoDb(config) ? 'Ordens do sistema de origem, atuais e arquivadas' : 'Ordens arquivadas',
  columns: [
    ['Data', 0.12],
    ['Ordem e contrato', 0.3],
    ['Valor', 0.17],
    ['Situação', 0.14],
    ['Seus eventos', 0.14],
    ['Guarda até', 0.13],
  ],
  rows: (archive.orders as Row[]).map((order) => [
    dateWords(String(order['data_criacao'])),
    distinct([maskText(String(order['ordem_id'])), order['contrato_id']]).join(', '),
    amountWords(order['valor_centavos']),
    statusWords[String(order['status_ordem'])] ?? String(order['status_ordem']),
    quantity(
      (archive.participantEvents as Row[]).filter((event) => event['ordem_id'] === order['ordem_id']).length,
      'evento',
    ),
    order['retainedUntil'] ? dateWords(String(order['retainedUntil'])) : 'Não definida',
  ]),
});

type Variable = SubjectReport['creditDecisions'][number]['variables'][number];

const valueWords = (value: Variable['value']): string => {
  if (typeof value === 'number') return value.toLocaleString('pt-BR', { maximumFractionDigits: 4 });
  if (typeof value === 'boolean') return value ? 'sim' : 'não';
  return value === null ? 'sem informação' : maskText(value);
};

const decisionsSection = ({ creditDecisions }: SubjectReport): Section => ({
  title: 'Decisões de crédito',
  columns: [
    ['Data', 0.12],
    ['Proposta', 0.16],
    ['Resultado e motivos', 0.38],
    ['Dados usados', 0.34],
  ],
  rows: creditDecisions.map(({ decidedAt, applicationId, explanation, score, variables }) => [
    dateWords(decidedAt),
    applicationId,
    `${maskText(explanation)} Pontuação: ${valueWords(score)}.`,
    variables.map(({ label, value }) => `${label}: ${valueWords(value)}`).join('; '),
  ]),
});

const tableWords = ({ table, about }: { table: string; about: string | null }): string => about ?? table;

const internalCopiesRow = (lake: SubjectReport['lake']): string[][] => {
  const copies = lake.filter(({ isInternalCopy }) => isInternalCopy).map(({ table }) => table);
  return copies.length > 0
    ? [['Cópias internas', `Dados como foram recebidos, alterados ou rejeitados: ${copies.join(', ')}`]]
    : [];
};

const otherRecordsSection = ({ mandates, emails, lake, sharedCodes }: SubjectReport): Section => {
  const cpfOnly = banksTables(lake).filter(
    ({ rows, records }) => records.length === 0 || rows > records.length,
  );

  return {
    title: 'Outros registros',
    columns: [
      ['Registro', 0.3],
      ['Detalhe', 0.7],
    ],
    rows: [
      ...mandates.documents.map(({ uploadedAt }) => [
        'Arquivo do cadastro de poderes',
        `Documento que trata de você, como uma procuração ou certidão, recebido em ${dateWords(uploadedAt)}. Você pode pedir uma cópia ao controlador`,
      ]),
      ...emails.map(({ to, sentAt }) => [
        'E-mail',
        `Para ${to}, ${sentAt ? `enviado em ${dateWords(sentAt)}` : 'não enviado'}`,
      ]),
      ...(mandates.namedByOthers > 0
        ? [['Cadastro de outra pessoa', 'Cita o seu CPF, por exemplo como cônjuge']]
        : []),
      ...cpfOnly.map((holding) => [
        'Base analítica',
        holding.isIndirect
          ? `A tabela ${tableWords(holding)} não tem o seu CPF, mas pode ter dados derivados dos seus`
          : `O seu ${holding.columns.length > 0 ? 'CPF' : 'CPF ou código'} consta ${holding.records.length > 0 ? 'de outros registros ' : ''}da tabela ${tableWords(holding)}`,
      ]),
      ...sharedCodes.map((shared) => [
        'Registros em conjunto',
        `A tabela ${tableWords(shared)} tem ${quantity(shared.rows, 'registro')} com ${shared.column} ${shared.code}, código que é seu e também de outra pessoa. O conteúdo foi omitido; você pode pedi-lo ao controlador`,
      ]),
      ...internalCopiesRow(lake),
    ],
  };
};

const lakeSection = ({ lake }: SubjectReport, cpf: string): Section => ({
  title: 'Seus registros na base analítica',
  columns: [
    ['Tabela', 0.25],
    ['Dados', 0.75],
  ],
  rows: lake.flatMap((holding) =>
    holding.records.map((record) => [
      tableWords(holding),
      recordText(record, holding.personal, cpf, holding.decimalColumns),
    ]),
  ),
});

const readsSection = (reads: SubjectReport['reads']): Section => ({
  title: 'Consultas a registros que contêm seus dados',
  columns: [
    ['Consulta', 0.44],
    ['Vezes', 0.1],
    ['Por', 0.2],
    ['Primeira', 0.13],
    ['Última', 0.13],
  ],
  rows: [...Map.groupBy(reads, ({ action }) => action)].map(([action, same]) => [
    readActions[action] ?? action,
    same.length.toLocaleString('pt-BR'),
    quantity(distinct(same.map(({ by }) => by)).length, 'usuário ou sistema', 'usuários ou sistemas'),
    dateWords(same.at(-1)?.at ?? ''),
    dateWords(same[0]?.at ?? ''),
  ]),
});

const purposesSection = (
  { database, archive, creditDecisions, lake }: SubjectReport,
  config: Config,
): Section => ({
  title: 'Finalidade, base legal e prazo',
  columns: [
    ['Tratamento', 0.17],
    ['Finalidade', 0.28],
    ['Base legal', 0.28],
    ['Prazo', 0.27],
  ],
  rows: [
    ...distinct([
      ...database.map(({ activity }) => activity),
      archive.orders.length > 0 ? 'archive' : null,
      creditDecisions.length > 0 ? 'models' : null,
    ]).map((activity) => {
      const { name, purpose, ground, retention } = activityInPortuguese(activity, config);
      return [name, purpose, ground, retention];
    }),
    ...banksTables(lake).map(
      ({ table, about, personal, keptWith, sourceGrounds, stated: { purposes, source } }) => {
        const { grounds, period } = declaredWords(table, Object.values(personal), undefined, {
          keptWith,
          sourceGrounds,
        });
        return [
          `${about ?? `Tabela ${table}`}. Origem: ${source || 'não declarada'}`,
          purposes.length > 0 ? `Consulta permitida para: ${purposes.join('; ')}` : 'Não declarada',
          grounds.join('; ') || 'Não declarada',
          period,
        ];
      },
    ),
  ],
});

/** The answer to an access request (LGPD, art. 18, II and art. 19, II), in Portuguese. */
export const answerDocument = (report: SubjectReport, cpf: string, config: Config): PrivacyDocument => {
  const holdings = [
    identitySection(report),
    companiesSection(report),
    ordersSection(report),
    archiveSection(report, config),
    decisionsSection(report),
    otherRecordsSection(report),
    lakeSection(report, cpf),
    purposesSection(report, config),
  ];
  const hasData = report.store.length > 0 || holdings.some(({ rows }) => rows.length > 0);

  return {
    kind: 'access_answer',
    title: privacyDocuments.access_answer.title,
    facts: [
      ['Titular', `CPF ${documentWords(cpf)}`],
      ['Controlador', config.BANK_NAME],
      ['Emitida em', `${timeInBrazil(new Date(report.generatedAt))} (horário de Brasília)`],
      ['Fundamento', 'Lei 13.709/2018 (LGPD), art. 18, I, II e VII, e art. 19'],
    ],
    notes: [
      hasData
        ? 'Confirmamos que tratamos dados pessoais seus nos sistemas de ordens de assinatura e na base analítica. Dados de outras pessoas foram omitidos. Textos livres, como a descrição de uma transferência, podem citá-las.'
        : 'Não encontramos dados pessoais seus, pelo CPF, nos sistemas de ordens de assinatura nem na base analítica.',
      'A busca foi feita pelo CPF e pelos códigos associados a ele. Ela não abrange outros sistemas do controlador, cópias de segurança nem o conteúdo de documentos digitalizados.',
      ...(report.sharedCodes.length > 0
        ? [
            'Esta resposta não inclui o conteúdo dos registros que você tem em conjunto com outra pessoa. Eles estão listados em "Outros registros".',
          ]
        : []),
      ...(report.unsearched.length > 0 ? [unlinkedRowsNote] : []),
      ...(report.possibleRows ? [namedRowsNote] : []),
      ...(report.unreadable
        ? [
            `Não foi possível ler ${quantity(report.unreadable.length, 'tabela', 'tabelas')} da base analítica. Pode haver dados seus ali, e você pode pedir ao controlador que verifique.`,
          ]
        : []),
      ...(report.archive.skipped
        ? [
            `O sistema de origem tem ${quantity(report.archive.skipped.count, 'registro incompleto', 'registros incompletos')}, que esta resposta não inclui. Pode haver dados seus ali, e você pode pedir ao controlador que verifique.`,
          ]
        : []),
      ...(searchesDynamoDb(config)
        ? []
        : [
            unarchivedOrdersNote,
            'Também não foram pesquisadas as cópias, no sistema de origem, de ordens já arquivadas ou eliminadas do arquivo.',
          ]),
      'Consultas de rotina a ordens e a decisões de crédito não são registradas. Buscas no cadastro e consultas à base analítica são registradas, mas não por titular.',
      'Você pode pedir a correção ou a eliminação dos seus dados, e peticionar à Autoridade Nacional de Proteção de Dados (LGPD, art. 18).',
    ],
    sections: [
      ...holdings,
      ...(hasData ? [recipientsSection('Sistemas que receberam seus dados', report.recipients)] : []),
      // Without data, an access request read nothing. Other reads are of records that have since been erased.
      readsSection(report.reads.filter(({ action }) => hasData || action !== 'report.subject_access')),
    ],
  };
};
