import { errorRange, type SqlFailure, sqlErrorWords } from './sql-errors.ts';

/** Marks the place of the error in a query's text. */
const here = '‸';

/** Habits from other SQL dialects and from Brazilian spelling, for which the most similar name is bad advice. */
const habits: [pattern: RegExp, hint: string][] = [
  [
    /(?:[=<>]|\b(?:i?like|then|else|between|in\s*\())\s*‸"(.*?)"/i,
    "Aspas duplas são para nomes de colunas. Um texto vai entre aspas simples: '$1'.",
  ],
  [/\d‸,\d|‸\d+(\.\d{3}){2}/, 'Escreva números com ponto nos decimais, e sem separar os milhares: 1000.50.'],
  [/\btop\s+‸(\d+)/i, 'Em vez de TOP, escreva LIMIT $1 no fim da consulta.'],
  [/‸rownum\b/i, 'Para limitar as linhas, escreva LIMIT 10 no fim da consulta.'],
  [/‸(to_char|date_format)\b/i, "Para escrever uma data como texto, use strftime(data, '%d/%m/%Y')."],
  [/‸(to_date|str_to_date)\b/i, "Para ler um texto como data, use strptime(texto, '%d/%m/%Y')."],
  [
    /‸date_?diff\b|date_?diff\s*\(\s*‸/i,
    "A unidade vem primeiro, entre aspas simples: date_diff('day', inicio, fim), ou 'month', ou 'year'.",
  ],
  [/‸(date_?add|add_months)\b/i, 'Para somar a uma data, escreva data + INTERVAL 1 MONTH, ou DAY, ou YEAR.'],
  [/‸(getdate|sysdate|curdate)\b/i, 'Use current_date para hoje, ou now() para agora.'],
  [/‸(nvl|isnull)\b/i, 'Para trocar um valor que falta, use coalesce(valor, 0).'],
];

/** Returns a table whose name extends the missing one, or the reverse, as a plural does. */
const similarTable = ({ code, params }: SqlFailure, tables: readonly string[]): string | undefined => {
  const missing = code === 'table_unknown' ? String(params?.name).toLowerCase() : undefined;
  return missing && tables.find((table) => table.includes(missing) || missing.includes(table));
};

/** Says how to correct a failed query. `tables` are those that the reader may see. */
export const sqlHint = (
  sql: string,
  failure: SqlFailure,
  tables: readonly string[] = [],
): string | undefined => {
  const at = errorRange(sql, failure)?.from;
  const marked = at === undefined ? '' : sql.slice(0, at) + here + sql.slice(at);
  for (const [pattern, hint] of habits) {
    const [found] = pattern.exec(marked) ?? [];
    if (found) return found.replace(pattern, hint);
  }

  const name = sqlErrorWords(failure)?.suggestion ?? similarTable(failure, tables);
  return name && `O nome mais parecido é “${name}”.`;
};
