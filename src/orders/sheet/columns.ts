import { snakeCase } from '../../platform/columns/names.ts';
import type { SheetColumns } from './schema.ts';

type Field = keyof SheetColumns;

export const noColumns: SheetColumns = {
  cnpj: null,
  cpf: null,
  document: null,
  amount: null,
  contractId: null,
  act: null,
};

/**
 * Words that do not change the meaning of a column title: "Nº do CNPJ da empresa" is equivalent to "CNPJ".
 */
const fillers =
  /^(d[aeo]|e|ou|em|n[or]?|num|numero|cod|codigo|id|reais|total|ordem|operacao|empresa|cliente|requisitante)$/;
const amountWords = /^(valor|vlr?|montante)$/;

const fieldOf = (words: readonly string[]): Field | undefined => {
  const has = (pattern: RegExp): boolean => words.some((word) => pattern.test(word));
  if (has(/^(data|dt)$/)) return undefined;
  if (has(amountWords)) return 'amount';
  if (has(/^ato$/)) return 'act';
  if (has(/^(tipo|situacao|status)$/)) return undefined;
  if (has(/^(documento|cpfcnpj|cnpjcpf)$/) && !has(/^(cpf|cnpj)$/)) return 'document';
  if (has(/^cnpj$/)) return has(/^cpf$/) ? 'document' : 'cnpj';
  if (has(/^cpf$/)) return 'cpf';
  return has(/^contrato$/) ? 'contractId' : undefined;
};

/**
 * Finds each field's column by its title. A plain title wins over a qualified one: "Valor" over "Valor da parcela", and
 * "CNPJ" over "CPF do gerente". Fields with two equally good titles are `undecided`, for the person to choose.
 */
export const findColumns = (titles: readonly string[]): { columns: SheetColumns; undecided: Field[] } => {
  const candidates = titles.map((title, at) => {
    const words = snakeCase(title)
      .split('_')
      .filter((word) => !fillers.test(word));
    const isPlain = words.every(
      (word) => amountWords.test(word) || /^(cpf|cnpj|cpfcnpj|cnpjcpf|documento|contrato|ato)$/.test(word),
    );
    return { at, field: fieldOf(words), isPlain };
  });
  const columns = { ...noColumns };
  const undecided: Field[] = [];
  const groups: Field[][] = [['cnpj', 'cpf', 'document'], ['amount'], ['contractId'], ['act']];
  for (const group of groups) {
    const all = candidates.filter(({ field }) => field && group.includes(field));
    const best = all.some(({ isPlain }) => isPlain) ? all.filter(({ isPlain }) => isPlain) : all;
    const isPair =
      best.length === 2 &&
      best.every(({ isPlain }) => isPlain) &&
      best
        .map(({ field }) => field)
        .sort()
        .join() === 'cnpj,cpf';
    if (best.length > 1 && !isPair) undecided.push(...group);
    else for (const { field, at } of best) if (field) columns[field] = at;
  }
  return { columns, undecided };
};

/** Returns the default column mapping for a sheet without a header row. */
export const columnsInOrder = (width: number): SheetColumns => {
  const at = (position: number): number | null => (position < width ? position : null);
  return { ...noColumns, document: at(0), amount: at(1), contractId: at(2), act: at(3) };
};
