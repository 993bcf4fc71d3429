import type { Names } from '../../../../src/shared/wording/mandates.ts';
import { translateViolation } from '../../../../src/shared/wording/violations/violations.ts';
import type { Query, ResponseOf } from '../../api/client.ts';
import { type Option, SelectField } from '../../parts/field.tsx';
import { Notice } from '../../parts/notice.tsx';

export type Sheet = ResponseOf<'POST /v1/mandates/sheets'>;
type Question = Sheet['questions'][number];

/**
 * The questions about ambiguous parts of the spreadsheet that the user has answered. They stay on the page,
 * so that an answer can be changed.
 */
export type Choices = readonly { question: Question; answer: string }[];

const columns: Names = {
  cnpj: 'CNPJ',
  cpf: 'CPF',
  name: 'Nome',
  role: 'Cargo',
  title: 'Título',
  email: 'E-mail',
  phone: 'Telefone',
  from: 'Desde',
  until: 'Até',
  upTo: 'Alçada',
  weight: 'Quotas',
  reservations: 'Ressalva',
};

const ignore = 'ignore';

export const choicesQuery = (choices: Choices): Partial<Query<'POST /v1/mandates/sheets'>> => {
  const answerOn = (about: Question['about']) =>
    choices.find(({ question }) => question.about === about)?.answer;
  const hiddenRows = answerOn('hidden-rows');
  const titled = choices.flatMap(({ question, answer }) =>
    question.about === 'column' ? [{ title: question.title, answer }] : [],
  );
  return {
    sheet: answerOn('sheet'),
    hiddenRows: hiddenRows === 'read' || hiddenRows === 'skip' ? hiddenRows : undefined,
    map: titled.filter(({ answer }) => answer !== ignore).map(({ title, answer }) => `${title}=${answer}`),
    ignore: titled.filter(({ answer }) => answer === ignore).map(({ title }) => title),
  };
};

const linesText = ({ count, lines }: { count: number; lines: readonly number[] }): string =>
  `${count === 1 ? 'linha' : 'linhas'} ${lines.join(', ')}${count > lines.length ? ', …' : ''}`;

const suggestionWords = { ceiling: 'uma alçada', date: 'uma data', restriction: 'uma restrição' };

const wordingOf = (question: Question): { label: string; options: Option[] } => {
  if (question.about === 'sheet')
    return { label: 'Qual aba vale?', options: question.sheets.map((name) => ({ value: name, name })) };
  if (question.about === 'hidden-rows')
    return {
      label: `Há linhas ocultas ou filtradas (${linesText(question)}). O que fazer com elas?`,
      options: [
        { value: 'read', name: 'Ler também' },
        { value: 'skip', name: 'Deixar de fora' },
      ],
    };
  return {
    label: `A coluna “${question.title}” parece conter ${suggestionWords[question.suggests]}. Como ler?`,
    options: [
      ...['upTo', 'from', 'until', 'reservations', 'weight', 'phone'].map((field) => ({
        value: field,
        name: `Como ${columns[field]}`,
      })),
      { value: ignore, name: 'Não ler esta coluna' },
    ],
  };
};

const keyOf = (question: Question): string =>
  `${question.about} ${'title' in question ? question.title : ''}`;

/**
 * Asks the user how to read the ambiguous parts of a spreadsheet. Choosing another sheet clears the other
 * answers, which applied to the previous sheet.
 */
export const Questions = ({
  open,
  choices,
  onChange,
}: {
  open: readonly Question[];
  choices: Choices;
  onChange: (choices: Choices) => void;
}) => {
  const shown = new Map(
    [...choices.map(({ question }) => question), ...open].map((one) => [keyOf(one), one]),
  );
  const answer = (question: Question, given: string): void => {
    const others =
      question.about === 'sheet' ? [] : choices.filter((one) => keyOf(one.question) !== keyOf(question));
    onChange(given === '' ? others : [...others, { question, answer: given }]);
  };
  if (shown.size === 0) return null;
  return (
    <Notice tone={open.length > 0 ? 'warn' : 'off'} title="Diga como ler a planilha">
      {[...shown]
        .sort(
          ([one], [other]) => other.slice(0, 1).localeCompare(one.slice(0, 1)) || one.localeCompare(other),
        )
        .map(([key, question], index) => (
          <SelectField
            key={key}
            {...wordingOf(question)}
            pointer={`/questions/${index}`}
            empty="Escolha"
            value={choices.find((one) => keyOf(one.question) === key)?.answer ?? ''}
            onChange={(given) => answer(question, given)}
          />
        ))}
    </Notice>
  );
};

const fileErrors: Names = {
  ambiguous: 'A pessoa tem mais de um mandato neste cargo. Informe as colunas Desde e Até.',
  company: 'Uma empresa nova precisa do nome, na coluna Empresa.',
  header: 'A planilha precisa das colunas CNPJ, CPF, Nome e Cargo, e de cada coluna só uma vez.',
  'too-large': 'A planilha é grande demais. Importe até 100 empresas de cada vez.',
  'extra-cells': 'A linha tem mais células do que títulos.',
  'missing-cells': 'A linha tem menos células do que títulos.',
  value: 'Uma célula mesclada ocupa mais de uma coluna. Desfaça a mesclagem.',
};

const errorWords = ({ line, field, found, ...detail }: Sheet['errors'][number]): string => {
  const place = [line !== null && `Linha ${line}`, columns[field]].filter(Boolean).join(', ');
  const isOfFile = /^[a-z-]+$/.test(field) && !columns[field];
  const problem =
    fileErrors[field] ??
    (isOfFile ? 'O arquivo não pôde ser lido. Salve como .xlsx ou .csv.' : translateViolation(detail));
  return `${place && `${place}: `}${problem}${found ? ` A célula tem “${found}”.` : ''}`;
};

const skipWords = {
  title: 'título',
  units: 'unidades',
  'repeated-header': 'cabeçalho repetido',
  total: 'total',
  footer: 'rodapé',
  hidden: 'ocultas',
  stray: 'fora da tabela',
};

const readingWords = (assumed: NonNullable<Sheet['assumed']>): string[] => [
  ...(assumed.otherSheets.length > 0
    ? [`Foi lida a aba “${assumed.sheet}”. Não foram lidas: ${assumed.otherSheets.join(', ')}.`]
    : []),
  ...assumed.skipped.map((rows) => `Fora da leitura (${skipWords[rows.reason]}): ${linesText(rows)}.`),
  ...assumed.mergedColumns.map(
    (title) => `Em “${title}”, uma célula mesclada vale para todas as suas linhas.`,
  ),
  ...assumed.dayFirstColumns.map((title) => `Em “${title}”, as datas têm o dia antes do mês.`),
];

const noticeWords = ({ line, code, message, title, role }: Sheet['notices'][number]): string => {
  const words: Names = {
    renamed: 'este CPF está cadastrado com outro nome.',
    revoked: 'esta pessoa foi revogada neste cargo. Só vale um mandato que comece a partir da revogação.',
    title: `“${title}” ainda não conta como ${role}. Se deve contar, escreva “${role}” em Cargo e “${title}” em uma coluna Título.`,
    bounded:
      'o novo prazo termina com a procuração cadastrada. Para outra procuração, use Renovar na página da empresa.',
  };
  return `Linha ${line}: ${words[code] ?? message}`;
};

const Listed = ({ tone, title, texts }: { tone: 'bad' | 'warn' | 'off'; title: string; texts: string[] }) =>
  texts.length > 0 && (
    <Notice tone={tone} title={title}>
      <ul className="dotted">
        {[...new Set(texts)].map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </Notice>
  );

/**
 * Shows a spreadsheet's errors, warnings about rows that the user should review, and the assumptions made
 * while parsing it.
 */
export const Remarks = ({ errors, questions, notices, assumed, ignoredColumns }: Sheet) => (
  <>
    {questions.length === 0 && (
      <Listed tone="bad" title="Corrija a planilha e abra de novo" texts={errors.map(errorWords)} />
    )}
    <Listed tone="warn" title="Confira estas linhas" texts={notices.map(noticeWords)} />
    {ignoredColumns.length > 0 && (
      <Notice tone="warn" title={`Colunas não lidas: ${ignoredColumns.join(', ')}`} />
    )}
    <Listed tone="off" title="Como a planilha foi lida" texts={assumed ? readingWords(assumed) : []} />
  </>
);
