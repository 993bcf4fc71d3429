import { type Cell, cellText, isEmpty, type Row } from '../../files/files.ts';
import { snakeCase, titleKey } from '../../platform/columns/names.ts';
import { FileError, quoted } from '../../platform/io/file-error.ts';
import { readDate } from '../../shared/written/date.ts';
import { readNumber } from '../../shared/written/number.ts';

/** The accepted column titles for each field, normalised by `titleKey`. Error messages use the first one. */
const titles = {
  cnpj: ['cnpj', 'cnpjdaempresa'],
  company: ['empresa', 'razaosocial', 'nomedaempresa', 'company'],
  cpf: ['cpf', 'cpfdorepresentante'],
  name: ['nome', 'representante', 'nomedorepresentante', 'name'],
  role: ['cargo', 'papel', 'funcao', 'role'],
  title: ['titulo', 'title'],
  email: ['email'],
  phone: ['telefone', 'celular', 'phone'],
  from: ['desde', 'inicio', 'de', 'from'],
  until: ['ate', 'fim', 'validade', 'vencimento', 'until'],
  upTo: ['alcada', 'limite', 'upto'],
  weight: ['quotas', 'cotas', 'peso', 'weight'],
  reservations: ['ressalva', 'ressalvas', 'reservation', 'reservations'],
} as const;

export type Field = keyof typeof titles;

const fields = Object.keys(titles) as Field[];
const required: readonly Field[] = ['cnpj', 'cpf', 'name', 'role'];

const fieldNamed = (title: string): Field | undefined => {
  const key = titleKey(title);
  return fields.find((field) => titles[field].some((one) => one === key));
};

export type ColumnChoices = {
  /**
   * Mappings of the form `TITLE=FIELD`. Each reads the column TITLE as the field whose standard title is
   * FIELD.
   */
  readonly map?: readonly string[] | undefined;
  /** Titles of columns to leave out. */
  readonly ignore?: readonly string[] | undefined;
};

export type SheetColumn = {
  /** The title as written in the header, or a placeholder such as `column 7` if it is blank. */
  readonly title: string;
  /**
   * The field that the column maps to: undefined if its title is unknown, or `ignored` if an option excludes
   * it.
   */
  readonly field: Field | 'ignored' | undefined;
};

type Where = { name: string; line?: number };

const chosenFields = (where: Where, { map = [], ignore = [] }: ColumnChoices) =>
  [
    ...map.map((choice) => {
      const at = choice.lastIndexOf('=');
      const field = at === -1 ? undefined : fieldNamed(choice.slice(at + 1));
      if (field) return { title: choice.slice(0, at), field };
      const known = fields.map((one) => titles[one][0]).join(', ');
      throw new FileError(
        'header',
        where,
        `--map ${quoted(choice)}: expected TITLE=FIELD, with one of ${known}`,
      );
    }),
    ...ignore.map((title) => ({ title, field: 'ignored' as const })),
  ].map((choice) => ({ ...choice, key: titleKey(choice.title) }));

/**
 * Maps each column to a field, using the options first and then the column's title.
 * @throws FileError for an invalid `map`
 */
export const readColumns = (
  where: Where,
  header: readonly string[],
  choices: ColumnChoices,
): SheetColumn[] => {
  const chosen = chosenFields(where, choices);
  return header.map((written, index) => {
    const title = written || `column ${index + 1}`;
    return { title, field: chosen.find(({ key }) => key === titleKey(title))?.field ?? fieldNamed(title) };
  });
};

/**
 * Whether these columns suggest a list of representatives, even if the sheet needs further options to be
 * read.
 */
export const listsPeople = (columns: readonly SheetColumn[]): boolean =>
  columns.some(({ title }) => titleKey(title).includes('cpf')) ||
  required.filter((field) => columns.some((column) => column.field === field)).length >= 3;

/**
 * Validates the column mapping.
 * @throws FileError if a required column is missing, two columns map to one field, or an option names an
 * unknown column or conflicts with another option
 */
export const checkColumns = (where: Where, columns: readonly SheetColumn[], choices: ColumnChoices): void => {
  const found = columns.map(({ title }) => quoted(title)).join(', ');
  const chosen = chosenFields(where, choices);
  for (const { title, key, field } of chosen) {
    if (!columns.some((column) => titleKey(column.title) === key))
      throw new FileError('header', where, `an option names ${quoted(title)}, but the columns are ${found}`);
    if (chosen.some((other) => other.key === key && other.field !== field))
      throw new FileError('header', where, `two options give ${quoted(title)} different meanings`);
  }
  const withField = (field: Field): SheetColumn[] => columns.filter((column) => column.field === field);
  const missing = required.filter((field) => withField(field).length === 0).map((field) => titles[field][0]);
  if (missing.length > 0)
    throw new FileError(
      'header',
      where,
      `missing columns: ${missing.join(', ')}. If one has another title, pass --map "TITLE=${missing[0]}".`,
    );
  const twice = fields.find((field) => withField(field).length > 1);
  if (twice)
    throw new FileError(
      'header',
      where,
      `two columns mean "${titles[twice][0]}": ${withField(twice)
        .map(({ title }) => quoted(title))
        .join(' and ')}. Rename one, or leave it out with --ignore.`,
    );
};

export const suggestions = ['ceiling', 'date', 'restriction'] as const;
export type Suggestion = (typeof suggestions)[number];

/** Matches a word that starts with one of the stems, in text that `snakeCase` wrote. A stem that ends in `$` is a whole word. */
const words = (stems: string): RegExp =>
  new RegExp(`(^|_)(${stems.replaceAll('$', '(_|$)').replaceAll(' ', '|')})`);

const titleWords: Readonly<Record<Suggestion, RegExp>> = {
  ceiling: words(
    'alcada lim teto valor vl$ vlr$ max montante quantia reais$ brl$ autonomia faixa amount ceiling cap$ value',
  ),
  date: words(
    'data dt$ date fim$ final termin venc valid vigen vigor prazo mandato inicio desde ate$ period posse encerr cessa gestao$ expir end$ ends$ start term$ until',
  ),
  restriction: words(
    'restri ressalv veda proib impedi exce condic status situac ativ inativ activ suspen bloq revog revok destitu deslig renunc saida falec obito poder power forma$ regra conjunt isolad joint assina sign delega substab',
  ),
};

const remarkWords = words('obs nota$ notas$ note coment comment remark');
const endWords = words('fim$ final termin venc valid ate$ encerr cessa expir end$ ends$ until');
const startWords = words('inicio desde posse start');

/** Matches whole titles of dates and amounts that say nothing about a mandate. "Validade do cadastro" is not one. */
const harmlessTitle =
  /^((data|dt|date|d[aeo]|of|ultima)_)*(cadastr|nasc|aniversario|atualiza|inclu|cria[cd]|admiss|abertura|fundacao|constituicao|birth|created|updated|limite_(de_)?credito|capital_social|faturamento|renda)[a-z]*(_(em|at|date|d[aeo]|cadastr[a-z]+|conta|empresa|anual|mensal))*$/;

/** Returns the standard title of the field that an unknown column probably means. A date alone suggests none. */
export const likelyField = (title: string, suggests: Suggestion): string | undefined => {
  if (suggests !== 'date') return suggests === 'ceiling' ? 'alçada' : 'ressalva';
  if (startWords.test(snakeCase(title))) return 'desde';
  return endWords.test(snakeCase(title)) ? 'até' : undefined;
};

const restrictingWords = words(
  'somente apenas so$ exceto salvo nao$ sim$ sem$ ate$ acima veda proib impedi restri suspen bloq revog destitu exonerad deslig demiti renunc afastad licenc saiu falec inativ cancelad encerrad vencid expir ex$ conjunt junto$ com_outr com_mais only except not$ yes$ revok inactive joint',
);

/** Matches an incomplete date: a month and year, a year, or a range of years. */
const partialDate =
  /\b\d{1,2}\/\d{2,4}\b|^(19|20)\d\d(\s*[-–/a]\s*(19|20)?\d\d)?$|\b(jan|fev|mar|abr|mai|jun|jul|ago|set|out|nov|dez)\p{L}*\.?( de |[/-])(19|20)?\d\d\b/iu;

const valueSuggests = (cell: Cell | undefined): Suggestion | undefined => {
  const text = cellText(cell).slice(0, 500);
  const kind = typeof cell === 'string' ? undefined : cell?.kind;
  if (kind === 'date' || readDate(text) || partialDate.test(text))
    return /^\d\d\.?\d{3}\.?\d{3}\/\d{4}-\d\d$/.test(text) ? undefined : 'date';
  // A whole number that is not a multiple of 100 is more likely a branch code, a staff number or a row number
  // than an amount.
  const isAmount = readNumber(text) !== undefined && /[.,]|^[1-9]\d*00$/.test(text);
  if (isAmount || /R\$|\breais\b|\d ?(k|mil|mi|mm|milh\p{L}+)\b/iu.test(text)) return 'ceiling';
  const isMark = kind === 'boolean' || /^[xsn]$/i.test(text);
  return isMark || (!text.includes('@') && restrictingWords.test(snakeCase(text)))
    ? 'restriction'
    : undefined;
};

/**
 * Guesses from its title and values whether an unknown column contains a restriction on representatives. An empty
 * column never does.
 */
export const columnSuggests = (
  title: string,
  index: number,
  rows: readonly Row[],
): Suggestion | undefined => {
  const cells = rows.map((row) => row.cells[index]).filter((cell) => !isEmpty(cell));
  if (cells.length === 0) return undefined;

  if (harmlessTitle.test(snakeCase(title))) return undefined;

  const byWords = (text: string) =>
    suggestions.find((one) => titleWords[one].test(snakeCase(text.slice(0, 500))));
  const hasRestrictingRemark =
    remarkWords.test(snakeCase(title)) &&
    cells.some((cell) => valueSuggests(cell) ?? byWords(cellText(cell)));
  return byWords(title) ?? (hasRestrictingRemark ? 'restriction' : valueSuggests(cells.find(valueSuggests)));
};
