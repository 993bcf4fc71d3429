import { dayInBrazil } from '../../shared/brazil-time.ts';
import { maskCpf } from '../../shared/mask.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { dayWords } from '../../shared/wording/formats.ts';
import {
  amountWords,
  boundNames,
  clauseWords,
  instrumentName,
  type Names,
  named,
  rowActWords,
  sentence,
} from '../../shared/wording/mandates.ts';
import { ruleScopeWords } from '../../shared/wording/rules.ts';
import type { Section, TableDocument } from '../../signed-pdf/signed-pdf.ts';
import { endingSubDelegations } from '../model/deaths.ts';
import { type Company, documentOf, type Representative } from '../model/schema.ts';
import { statesOf } from '../view/ends.ts';
import type { Moment, Records } from '../view/reading.ts';
import type { CompanyView } from '../view/schema.ts';
import { cnpjWords } from '../view/words.ts';
import {
  approvalScopeWords,
  instantWords,
  limitWords,
  ruleEffectWords,
  signersWords,
  termWords,
} from './words.ts';

/** A table of a statement. Column widths are fractions of the page's width. */
export type { Section };

/** The text of a statement of powers, which is the same in every format. */
export type Statement = TableDocument;

export type CitedVersion = {
  cnpj: string;
  version: number;
  since: Date;
  approver: string | null;
  isErased: boolean;
  /** True if this version was stored after the one that the statement is based on. */
  isLater: boolean;
};

type Input = {
  /**
   * The CNPJ of the requested company. For a branch without its own record, `records` are those of its head
   * office.
   */
  cnpj: string;
  records: Records;
  moment: Moment;
  bank: string;
  issuedAt: Date;
  overview: Pick<CompanyView, 'mergedSigning' | 'isWhole'>;
  names: Names;
  versions: readonly CitedVersion[];
  /** True if the statement is for a client, who must not see who at the bank approved a version. */
  isClient: boolean;
};

/** Masks the valid CPFs in a text whose other numbers, such as amounts and registry references, must stay as written. */
const maskCpfs = (text: string): string =>
  text.replace(/(?<![\p{L}\d])(?:\d{3}[ ./-]?){3}\d{2}(?![\p{L}\d])/gu, (found) => {
    const digits = found.replace(/\D/g, '');
    return isCpf(digits) ? maskCpf(digits) : found;
  });

const citationOf = (
  { instruments = [] }: Company,
  { instrument: id, clause, text }: Pick<Representative, 'instrument' | 'clause' | 'text'>,
): string => {
  const instrument = instruments.find((one) => one.id === id);
  const source = sentence([instrument && instrumentName(instrument), clause && clauseWords(clause)]);
  return sentence([source, text && `“${text}”`], ': ') || 'Não informado';
};

/** Describes the status of each entry and instrument in words, or gives null if it had not yet taken effect. */
const termsOf = (company: Company, { moment, records }: Input) => {
  const deceased = [records.own, ...records.holdings.values()].flatMap((record) => record.deceased ?? []);
  const states = statesOf(endingSubDelegations(company, records.own.deathDays), moment.at, deceased);
  const of = (list: keyof typeof states) =>
    states[list].map((state) => (state.state === 'not_started' ? null : termWords(state)));
  return {
    people: of('people'),
    rules: of('rules'),
    approvals: of('approvals'),
    instruments: of('instruments'),
  };
};

/** Returns one table row for each entry whose term had begun by the statement's date. */
const rowsOf = <Entry>(
  entries: readonly Entry[] = [],
  terms: readonly (string | null)[],
  cells: (entry: Entry, term: string) => string[],
): string[][] =>
  entries.flatMap((entry, index) => {
    const term = terms[index];
    return term ? [cells(entry, term)] : [];
  });

const recordSections = (company: Company, input: Input): Section[] => {
  const terms = termsOf(company, input);
  const people = Object.fromEntries((company.people ?? []).map((entry) => [documentOf(entry), entry.name]));
  const names = { ...input.names, ...company.facts, ...people, ...boundNames(company.instruments) };
  return [
    {
      title: 'Representantes',
      columns: [
        ['Nome', 0.18],
        ['Documento', 0.19],
        ['Cargo e limites', 0.18],
        ['Situação', 0.25],
        ['Fundamento', 0.2],
      ],
      rows: rowsOf(company.people, terms.people, (entry, term) => [
        entry.name,
        entry.cpf ? maskCpf(entry.cpf) : cnpjWords(documentOf(entry)),
        sentence([sentence([entry.role]), limitWords(entry, names)], '. '),
        term,
        citationOf(company, entry),
      ]),
    },
    {
      title: 'Regras',
      columns: [
        ['Atos', 0.22],
        ['Exigência', 0.26],
        ['Situação', 0.25],
        ['Fundamento', 0.27],
      ],
      rows: rowsOf(company.rules, terms.rules, (rule, term) => [
        ruleScopeWords(rule, names),
        ruleEffectWords(rule, names),
        term,
        citationOf(company, rule),
      ]),
    },
    {
      title: 'Aprovações',
      columns: [
        ['Condição', 0.22],
        ['Alcance', 0.26],
        ['Situação', 0.25],
        ['Fundamento', 0.27],
      ],
      rows: rowsOf(company.approvals, terms.approvals, (approval, term) => [
        sentence([named([approval.fact], names)]),
        approvalScopeWords(approval, names),
        term,
        citationOf(company, approval),
      ]),
    },
    {
      title: 'Instrumentos',
      columns: [
        ['Instrumento', 0.22],
        ['Registro', 0.18],
        ['Situação', 0.25],
        ['SHA-256 do arquivo', 0.35],
      ],
      rows: rowsOf(company.instruments, terms.instruments, (instrument, term) => [
        instrumentName(instrument),
        instrument.registry ?? 'Não informado',
        term,
        instrument.document?.replace('sha256:', '').replace(/.{16}(?!$)/g, '$& ') ?? 'Sem arquivo',
      ]),
    },
  ];
};

const versionSection = ({ versions, isClient }: Input): Section => ({
  title: 'Versões do cadastro',
  columns: [
    ['Empresa', 0.24],
    ['Versão', 0.26],
    ['Registrada em', 0.22],
    [isClient ? 'Registrada por' : 'Aprovada por', 0.28],
  ],
  rows: versions.map(({ cnpj, version, since, approver, isLater }) => [
    cnpjWords(cnpj),
    `Versão ${version}${isLater ? ', só quanto a datas' : ''}`,
    instantWords(since),
    isClient ? 'O banco' : (approver ?? 'Sem aprovador: aplicada por um operador'),
  ]),
});

const notesOf = ({ cnpj, records, overview, versions }: Input): string[] =>
  [
    cnpj !== records.own.content.cnpj &&
      `Esta filial não tem cadastro próprio nesta data. Vale o da matriz, CNPJ ${cnpjWords(records.own.content.cnpj)}.`,
    records.own.content.active === false && 'O cadastro está encerrado: ninguém assina por esta empresa.',
    !overview.isWhole &&
      'A tabela “Quem assina” está incompleta, porque as regras são extensas demais. Nada se declara sobre os atos que faltam.',
    records.isBeforeRecord &&
      'O cadastro é posterior a esta data. Valem as datas que ele informa; as regras sem data de início são presumidas em vigor.',
    versions.some(({ isErased }) => isErased) &&
      'Dados pessoais foram apagados destas versões. Quem foi apagado não aparece, e as combinações podem diferir das da época.',
    'Esta declaração reproduz o cadastro do banco e não autoriza nenhum ato. Não considera o uso de limites por período, o acesso a canais nem as respostas de revisores.',
  ].filter((note) => note !== false);

/**
 * Builds the text of a statement of powers. Each company that acts as a representative of the requested
 * company gets its own tables.
 */
export const statementOf = (input: Input): Statement => {
  const { records, moment, overview, names } = input;
  const company = records.own.content;
  const rows = overview.mergedSigning;
  const holdings = new Map([...records.holdings.values()].map(({ content }) => [content.cnpj, content]));
  holdings.delete(company.cnpj);
  const sections: Section[] = [
    {
      title: 'Quem assina',
      columns: [
        ['Ato', 0.28],
        ['Valor', 0.24],
        ['Quem assina', 0.48],
      ],
      rows: rows.map((row) => [
        rowActWords(row, rows, names),
        sentence([amountWords(row), row.orWithoutAmount && 'ou sem valor']),
        signersWords(row),
      ]),
    },
    ...recordSections(company, input),
    ...[...holdings.values()].flatMap((holding) =>
      recordSections(holding, input).map((one) => ({
        ...one,
        title: `${one.title} de ${holding.name}`,
      })),
    ),
    versionSection(input),
  ];
  const reading =
    moment.reading === 'known' ? 'Conforme o que se sabe na emissão' : 'Conforme o cadastro naquele dia';
  return {
    title: 'Declaração de poderes',
    facts: [
      ['Empresa', `${company.name}, CNPJ ${cnpjWords(input.cnpj)}`],
      [
        'Situação em',
        moment.isToday ? instantWords(moment.at) : `${dayWords(dayInBrazil(moment.at))}, ao fim do dia`,
      ],
      ['Leitura', reading],
      ['Emitida por', `${input.bank}, em ${instantWords(input.issuedAt)} (horário de Brasília)`],
    ],
    sections: sections
      .filter((section) => section.rows.length > 0)
      // Mask every cell, because quoted clauses can contain CPFs too.
      .map((section) => ({ ...section, rows: section.rows.map((cells) => cells.map(maskCpfs)) })),
    notes: notesOf(input),
  };
};
