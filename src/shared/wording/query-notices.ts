import type { HarmlessCode } from './harmless.ts';

type QueryNoticeCode = HarmlessCode<{
  masked_column: 'A query that groups, counts or joins by a masked CPF is refused, unless its key also has a column that tells people apart. This one stores nothing, and compares the values that the reader sees.';
  hidden_default: 'The parameter is visibly empty, and only a value that may be personal is withheld.';
  not_a_pseudonym: 'The comparison is evaluated as written, and matches nobody instead of somebody else.';
  null_pseudonym: 'The pseudonym is null, never that of somebody else, and the query stores nothing.';
  ambiguous_number: 'The literal is read as SQL defines it, and the query stores nothing.';
  ambiguous_date: 'The date is read in the documented order, and the query stores nothing.';
}>;

/** A reason why a query's result may not be what its author meant. `message` says it in English. */
export type QueryNotice = { readonly code: QueryNoticeCode; readonly message: string } & (
  | {
      readonly code: 'masked_column';
      readonly table: string;
      readonly column: string;
      /** The column to use instead, if there is one. */
      readonly pseudonym: string | null;
    }
  | { readonly code: 'hidden_default'; readonly parameter: string }
  | { readonly code: 'not_a_pseudonym'; readonly column: string }
  | { readonly code: 'null_pseudonym'; readonly column: string }
  | {
      readonly code: 'ambiguous_number' | 'ambiguous_date';
      readonly literal: string;
      readonly readAs: string;
    }
);

type SharedQuery = {
  readonly parameters: readonly { readonly name: string; readonly value: string | null }[];
  readonly hiddenDefaults?: readonly string[] | undefined;
};

/** Returns a notice for each parameter of a shared query that is empty because its default may be a CPF. */
export const hiddenDefaultNotices = ({ parameters, hiddenDefaults = [] }: SharedQuery): QueryNotice[] =>
  parameters
    .filter(({ name, value }) => value === null && hiddenDefaults.includes(name))
    .map(({ name }) => ({
      code: 'hidden_default',
      parameter: name,
      message: `$${name} has no value: the author's default may be a CPF, so it is not shared. Give it a value.`,
    }));

type NoticeWords = { readonly title: string; readonly remedy: string };

const findPerson =
  'Para achar uma pessoa, filtre por outra coluna, como o contrato, ou pela máscara que a tabela mostra ' +
  "(123.456.789-00 vira '***.456.789-**'), e confira as linhas: podem ser de outra pessoa.";

const joinByCnpj =
  'Um CNPJ aparece inteiro, salvo se começa por 000: para juntar por ele, use as colunas originais, ' +
  "sem a pontuação dos dois lados, com translate(coluna, './-', '').";

const wordsOf = (notice: QueryNotice): NoticeWords => {
  switch (notice.code) {
    case 'masked_column':
      return {
        title: `O resultado pode estar errado: a consulta comparou a máscara de ${notice.column}`,
        remedy: notice.pseudonym
          ? `Pessoas diferentes têm a mesma máscara. Para juntar, agrupar ou contar CPFs, use ${notice.pseudonym}, que fica vazio para outros códigos. ${findPerson} ${joinByCnpj} Essa junção sai certa, apesar deste aviso.`
          : 'A consulta só vê o que a tabela mostra a você. Use outra coluna.',
      };
    case 'hidden_default':
      return {
        title: `O resultado pode ser diferente do que o autor vê: o filtro ${notice.parameter} está vazio`,
        remedy:
          'O valor que o autor salvou pode ser um CPF, e por isso não é compartilhado. Preencha o filtro.',
      };
    case 'not_a_pseudonym':
      return {
        title: `${notice.column} foi comparado com algo que não parece um pseudônimo da sua área`,
        remedy: `Ele nunca é igual a um CPF ou CNPJ. Compare-o com outra coluna terminada em _pseudonimo, ou com um valor copiado dela. ${findPerson} ${joinByCnpj}`,
      };
    case 'null_pseudonym':
      return {
        title: `O resultado pode estar errado: ${notice.column} fica vazio para o que não é CPF nem CNPJ`,
        remedy:
          'Nada indica que a coluna tenha CPFs. Se ela tem outro código, como o do cliente, contagens, grupos e junções pelo pseudônimo saem errados: peça acesso aos dados da tabela.',
      };
    case 'ambiguous_number':
      return {
        title: `${notice.literal} foi lido como ${notice.readAs.replace('.', ',')}`,
        remedy: `Em SQL, o ponto separa os decimais. Para milhares, escreva ${notice.literal.replace('.', '')}. Se a leitura está certa, escreva ${notice.literal}0.`,
      };
    case 'ambiguous_date':
      return {
        title: `A data ${notice.literal} foi lida como ${notice.readAs.split('-').reverse().join('/')}`,
        remedy: "Em SQL, o ano vem primeiro, com quatro dígitos. Escreva como '2026-01-31'.",
      };
  }
};

/** Words the notices in Portuguese. Columns of the same name in several tables give one. */
export const queryNoticeWords = (notices: readonly QueryNotice[]): NoticeWords[] => [
  ...new Map(notices.map(wordsOf).map((words) => [words.title, words])).values(),
];
