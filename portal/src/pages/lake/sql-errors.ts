import {
  isCode,
  translateViolation,
  type ViolationCode,
} from '../../../../src/shared/wording/violations/violations.ts';

/** DuckDB's usual errors, in Portuguese. It gives no codes, so they are recognised by their text. */
const translations: [pattern: RegExp, words: string][] = [
  [/syntax error at end of input/, 'A consulta está incompleta'],
  [/syntax error at or near "(.*)"/, 'Erro de escrita perto de “$1”'],
  [/unterminated quoted/, 'Falta fechar as aspas'],
  [/(?:Referenced column|does not have a column named) "(.*?)"/, 'A coluna “$1” não existe'],
  [/Column "(.*?)" does not exist on \w+ side of join/, 'A coluna “$1” não está nas duas tabelas da junção'],
  [/Ambiguous reference to column name "(.*?)"/, 'Mais de uma tabela tem a coluna “$1”. Escreva tabela.$1'],
  [/Referenced table "(.*?)" not found/, 'A tabela “$1” não está no FROM'],
  [/column "?(.*?)"? must appear in the GROUP BY/, 'Falta agrupar por “$1”. Acrescente GROUP BY ALL'],
  [/WHERE clause cannot contain aggregates/, 'Somas e contagens são filtradas com HAVING, e não com WHERE'],
  [/Function with name (\S+) does not exist/, 'A função “$1” não existe'],
  [/No function matches .*? types '(.*?)\(/, '“$1” não aceita valores desse tipo. Converta-os com CAST'],
  [
    /Cannot (?:compare|mix) values of type/,
    'Os valores têm tipos diferentes. Ponha textos e datas entre aspas simples, ou use CAST',
  ],
  [
    /(?:date|timestamp) field (?:format|value out of range): "(.*?)"/,
    '“$1” não foi lido como data. Escreva como 2026-01-31',
  ],
  [
    /Could not convert string ['"](.*?)['"] to/,
    'Não foi possível converter o texto “$1”. TRY_CAST o deixa sem valor',
  ],
];

export type SqlErrorWords = {
  readonly title: string;
  /** The name or the text that the error is about. */
  readonly subject: string | undefined;
  readonly suggestion: string | undefined;
};

/** Why a query failed. The mistakes that Lastro itself finds have a code. */
export type SqlFailure = { readonly message: string } & ViolationCode;

export const sqlErrorWords = (failure: SqlFailure): SqlErrorWords | undefined => {
  const { message, code = '', params = {} } = failure;
  if (isCode(code)) {
    const { name, similar }: { name?: string; similar?: string[] } = params;
    return {
      title: translateViolation(failure),
      subject: name,
      suggestion: similar?.join(', ') || undefined,
    };
  }

  const [, suggestion] = /(?:Candidate bindings:|Did you mean)[: ]*"(.*?)"/.exec(message) ?? [];
  for (const [pattern, words] of translations) {
    const [found, subject] = pattern.exec(message) ?? [];
    if (found) return { title: found.replace(pattern, words), subject, suggestion };
  }
  return undefined;
};

/** The offset that a message gives as a line and column, or with a caret under an excerpt of the line. */
const statedOffset = (sql: string, detail: string): number | undefined => {
  const startOf = (line: string): number =>
    sql
      .split('\n')
      .slice(0, Number(line) - 1)
      .reduce((sum, { length }) => sum + length + 1, 0);

  const [, line, column] = /\(line (\d+), column (\d+)\)$/.exec(detail) ?? [];
  if (line) return startOf(line) + Number(column) - 1;

  const [, prefix, number = '', excerpt = '', indent = ''] =
    /^(LINE (\d+): (?:\.{3})?)(.*?)(?:\.{3})?\n( *)\^/m.exec(detail) ?? [];
  const start = sql.indexOf(excerpt, startOf(number));
  return prefix && start >= 0 ? start + indent.length - prefix.length : undefined;
};

export type Range = { readonly from: number; readonly to: number };

/** Returns the word of a query that an error points to, or its last word if the query ended too soon. */
export const errorRange = (sql: string, failure: SqlFailure): Range | undefined => {
  const subject = sqlErrorWords(failure)?.subject;
  const offset = statedOffset(sql, failure.message) ?? (subject ? sql.indexOf(subject) : -1);
  if (offset < 0) return undefined;

  const words = [...sql.matchAll(/[\p{L}\d_.$]+|\S/gu)].map(({ index, 0: word }) => ({
    from: index,
    to: index + word.length,
  }));
  return words.find(({ to }) => to > offset) ?? words.at(-1);
};
