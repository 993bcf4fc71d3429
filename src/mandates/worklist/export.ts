import { dayWords } from '../../shared/wording/formats.ts';
import { cnpjWords } from '../view/words.ts';
import type { List, WorkItem, WorkSummary } from './schema.ts';
import type { WorkList } from './work-list.ts';

export const listWords: Record<List, string> = {
  lapses: 'Vencimentos',
  quorum: 'Perdas de quórum',
  waiting: 'À espera de alguém',
};

/** Returns warnings that explain why the work list may be incomplete. */
export const caveatsOf = ({ notAnalysed, unconfirmed }: WorkSummary): string[] => [
  ...(notAnalysed > 0 ? [`Lista incompleta. Empresas ainda não analisadas: ${notAnalysed}.`] : []),
  ...(unconfirmed > 0
    ? [`Lista incompleta. Cadastros a confirmar após uma restauração: ${unconfirmed}.`]
    : []),
];

export const afterWords = ({ kind, losesQuorum }: WorkItem): string => {
  if (kind === 'approval' || kind === 'kept_answer') return 'Ordens vão para revisão';
  if (losesQuorum === null) return 'Quórum não conferido';
  return losesQuorum ? 'Há atos sem quórum' : 'Nenhum ato perde o quórum';
};

/**
 * Exports the work list's three sections (upcoming expiries, losses of quorum, items that await someone's
 * action) as one table. Warnings that it may be incomplete come first.
 */
export const exportWorkList = async (workList: WorkList, format: 'csv' | 'xlsx'): Promise<Buffer> => {
  const caveats = caveatsOf(await workList.summary());
  async function* rows(): AsyncGenerator<(string | null)[]> {
    for (const caveat of caveats) yield ['Aviso', null, null, null, caveat, null];
    for await (const item of workList.all()) {
      const { list, day, company, what } = item;
      const after = list === 'waiting' ? null : afterWords(item);
      yield [
        listWords[list],
        dayWords(day),
        company && cnpjWords(company.cnpj),
        company?.name ?? null,
        what,
        after,
      ];
    }
  }
  // Imported lazily, because it loads DuckDB.
  const { textTableFile } = await import('../../platform/io/writers/text-table.ts');
  return textTableFile(format, ['Lista', 'Dia', 'CNPJ', 'Empresa', 'O quê', 'Depois'], rows());
};
