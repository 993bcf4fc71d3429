import type { Config } from '../../platform/config.ts';
import { privacyDocuments } from '../../quorum/quorum.ts';
import { quantity } from '../../shared/wording/formats.ts';
import type { PrivacyDocument } from '../documents.ts';
import { dynamoDbPlace } from '../unarchived-orders.ts';
import {
  activityInPortuguese,
  dateWords,
  documentWords,
  namedRowsNote,
  unarchivedOrdersNote,
  unlinkedRowsNote,
} from '../wording.ts';
import type { KeptRecord, Outcome } from './outcome.ts';
import type { Receipt } from './receipts.ts';

const erasedWords: Record<keyof Outcome['erased'], string> = {
  orders: 'Ordens de assinatura',
  archivedOrders: 'Ordens arquivadas, eliminadas ou anonimizadas',
  mandateVersions: 'Versões do cadastro de poderes',
  documents: 'Documentos',
  emails: 'E-mails',
  reports: 'Arquivos de relatório',
  lakeRows: 'Registros da base analítica',
};

const recordWords: Record<KeptRecord['place'], (id: string | null) => string> = {
  desk: (id) => `Ordem ${id}`,
  archive: (id) => `Ordem arquivada ${id}`,
  dynamodb: (id) => `Ordem ${id}, no sistema de origem`,
  mandates: (id) => (id === null ? 'Cadastro de pessoa física' : `Cadastro da empresa ${documentWords(id)}`),
  lake: (id) => `Tabela ${id} da base analítica`,
};

/** A hold's own reason is left out, because it may name other people. */
const groundWords: Record<KeptRecord['ground'], [ground: string, until: string]> = {
  legal_hold: ['Exercício regular de direitos em processo (LGPD, art. 7º, VI)', 'Fim da guarda legal'],
  retention: ['Cumprimento de obrigação legal ou regulatória (LGPD, art. 16, I)', 'Fim do prazo de guarda'],
  open: ['A ordem ainda está em andamento (LGPD, art. 7º, V)', 'Fim da ordem e de sua guarda'],
  in_office: ['Você consta como representante em exercício (LGPD, art. 7º, V)', 'Fim do mandato'],
  named_by_others: [
    'Outra cláusula ou outro cadastro em vigor cita você (LGPD, art. 7º, V)',
    'Alteração do cadastro',
  ],
  pending: ['A eliminação depende de providência do controlador', 'Pendente'],
};

const sharedWords = [
  'Os registros são também de outra pessoa (LGPD, art. 7º, V)',
  'Fim do vínculo dessa pessoa',
] as const;

/** Lists what was kept: the record, the ground, and until when. */
export const keptRows = (
  {
    kept,
    keptOnGrounds = [],
    activities,
    heldTexts = [],
    remaining,
    isComplete,
    descriptions,
    contracts,
    runs,
  }: Receipt,
  config: Config,
): string[][] => {
  const recordText = (place: KeptRecord['place'], id: string | null): string => {
    const contract = place === 'desk' && contracts?.[id ?? ''];
    if (contract) {
      return `Ordem de assinatura do contrato ${contract}`;
    }

    const about = place === 'lake' && descriptions?.[id ?? ''];
    return about ? `${about} (base analítica)` : recordWords[place](id);
  };

  const derivedWords = (tables: readonly string[]): string =>
    `Dados derivados dos registros mantidos em: ${tables.map((table) => recordText('lake', table)).join('; ')}`;

  const records = kept.map(({ place, id, ground, until, derivedFrom }) => {
    const [why, end] = place === 'lake' && ground === 'named_by_others' ? sharedWords : groundWords[ground];
    // A hold or an open order may outlast the retention period.
    const isDated = until !== null && ground !== 'legal_hold' && ground !== 'open';
    const isAlsoRetained = ground === 'legal_hold' && until !== null && until > (runs.at(-1)?.at ?? '');
    // An erasure does not look up the retention period of held lake rows.
    const mayBeRetained = ground === 'legal_hold' && place === 'lake';
    const open = mayBeRetained ? `${end} e do prazo de guarda, se houver` : end;
    const undated = isAlsoRetained ? `${end}, e no mínimo até ${dateWords(until)}` : open;
    return [
      recordText(place, id),
      derivedFrom ? derivedWords(derivedFrom) : why,
      isDated ? dateWords(until) : undated,
    ];
  });
  const mentions = activities.map((activity) => {
    const { name, ground, retention } = activityInPortuguese(activity, config);
    return [`${name}: menção a você`, ground, retention];
  });
  const texts = heldTexts.map((activity) => [
    `${activityInPortuguese(activity, config).name}: texto que cita você`,
    ...groundWords.legal_hold,
  ]);
  const hasFiles = remaining.some((place) => place.startsWith('store '));
  const hasOthers = !isComplete && records.length + texts.length + mentions.length === 0;

  return [
    ...records,
    ...keptOnGrounds.map(({ table, rows, ground, derivedFrom }) => [
      `${recordText('lake', table)}: ${rows > 0 ? quantity(rows, 'registro') : 'dados derivados'}`,
      derivedFrom ? derivedWords(derivedFrom) : ground,
      'Enquanto durar o motivo',
    ]),
    ...texts,
    ...mentions,
    ...(hasFiles || hasOthers
      ? [[hasFiles ? 'Arquivos que citam você' : 'Outros registros que citam você', ...groundWords.pending]]
      : []),
  ];
};

/** Counts what was erased, by kind of record. */
export const erasedRows = ({ erased }: Receipt): { what: string; count: number }[] =>
  Object.entries(erasedWords)
    .map(([kind, what]) => ({ what, count: erased[kind as keyof typeof erasedWords] }))
    .filter(({ count }) => count > 0);

const namesakesNote =
  'Há na base analítica registros com o seu nome, mas sem CPF, código nem e-mail. Eles não foram eliminados, pois podem ser de um homônimo. Você pode pedir ao controlador que os verifique.';

const blockNotes = ({ blockedAt }: Receipt): string[] =>
  blockedAt
    ? [
        `Desde ${dateWords(blockedAt)}, um bloqueio descarta ou anonimiza novos registros seus nas tabelas da base analítica configuradas para eliminação, salvo os que devam ser guardados.`,
      ]
    : [];

const sourceOrderNotes = ({ remaining, wereUnarchivedOrdersSearched }: Receipt): string[] => {
  if (remaining.some((place) => place.startsWith(dynamoDbPlace))) {
    return [
      'Ordens que ainda estão no sistema de origem não foram alteradas. A eliminação nelas depende do controlador.',
    ];
  }
  return wereUnarchivedOrdersSearched ? [] : [unarchivedOrdersNote];
};

const endWords = ({ suppressionEndedAt }: Receipt): string =>
  suppressionEndedAt
    ? ` Em ${dateWords(suppressionEndedAt)}, o controlador voltou a aceitar os registros eliminados, que podem ter sido armazenados de novo.`
    : '';

const storedAgainWords = ({ storedAgain = [], descriptions }: Receipt): string => {
  const places = storedAgain.map(({ place, lastAt }) => {
    const where = place === 'mandates' ? 'cadastro de poderes' : (descriptions?.[place] ?? `tabela ${place}`);
    return `${where}, em ${dateWords(lastAt)}`;
  });
  return places.length > 0
    ? ` Depois da eliminação, dados seus foram recebidos e gravados de novo: ${places.join('; ')}.`
    : '';
};

/**
 * The receipt of an erasure (LGPD, art. 18, VI), in Portuguese.
 * @param cpf is printed if it is given; the stored receipt does not have it
 */
export const receiptDocument = (
  receipt: Receipt,
  cpf: string | undefined,
  config: Config,
): PrivacyDocument => {
  const erased = erasedRows(receipt).map(({ what, count }) => [what, count.toLocaleString('pt-BR')]);
  const byTable = Object.entries(receipt.erasedByTable ?? {}).map(([table, rows]) => [
    receipt.descriptions?.[table] ?? table,
    rows.toLocaleString('pt-BR'),
  ]);
  const summary =
    receipt.isComplete && !receipt.keptOnGrounds
      ? erased.length > 0
        ? 'Seus dados pessoais localizados pelo CPF foram eliminados.'
        : 'Não restam dados pessoais seus a eliminar entre os localizados pelo CPF.'
      : `${erased.length > 0 ? 'Parte dos seus dados pessoais foi eliminada. Os demais' : 'Seus dados pessoais'} foram mantidos pelos motivos abaixo.`;

  return {
    kind: 'erasure_receipt',
    reference: receipt.reference,
    title: privacyDocuments.erasure_receipt.title,
    facts: [
      ['Protocolo', receipt.reference],
      ...(cpf === undefined ? [] : [['Titular', `CPF ${documentWords(cpf)}`] as [string, string]]),
      ['Controlador', config.BANK_NAME],
      ['Atendido em', [...new Set(receipt.runs.map(({ at }) => dateWords(at)))].join(', ')],
      ['Resultado', summary + storedAgainWords(receipt) + endWords(receipt)],
      ['Fundamento', 'Lei 13.709/2018 (LGPD), art. 18, VI, e art. 16'],
    ],
    notes: [
      ...blockNotes(receipt),
      'Este comprovante abrange os sistemas de ordens de assinatura e a base analítica, e não outros sistemas do controlador.',
      unlinkedRowsNote,
      ...(receipt.namesakes ? [namesakesNote] : [namedRowsNote]),
      'Textos livres que citam você sem o CPF, o nome completo ou o e-mail cadastrados podem ter permanecido.',
      'Na base analítica, um texto livre, como a descrição de uma transferência, pode ainda citar o seu nome.',
      ...sourceOrderNotes(receipt),
      `As cópias de segurança são guardadas por ${quantity(config.BACKUP_KEEP_DAYS, 'dia')} e depois descartadas. Se uma delas for restaurada, a eliminação é aplicada de novo.`,
      ...(receipt.expiring.length > 0
        ? [
            'Restam cópias temporárias, como versões anteriores de tabelas e e-mails a terceiros, que são descartadas automaticamente.',
          ]
        : []),
      'Para comprovar o atendimento, guardamos o protocolo e um pseudônimo, sem o seu nome nem o seu CPF.',
    ],
    sections: [
      {
        title: 'O que foi eliminado',
        columns: [
          ['Registro', 0.81],
          ['Quantidade', 0.19],
        ],
        rows: erased,
      },
      {
        title: 'Registros eliminados ou anonimizados na base analítica',
        columns: [
          ['Tabela', 0.81],
          ['Quantidade', 0.19],
        ],
        rows: byTable,
      },
      {
        title: 'O que foi mantido',
        columns: [
          ['Registro', 0.41],
          ['Motivo', 0.4],
          ['Até', 0.19],
        ],
        rows: keptRows(receipt, config),
      },
    ],
  };
};
