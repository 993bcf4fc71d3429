import { textTableFile } from '../../platform/io/writers/text-table.ts';
import type { Statement } from './content.ts';

const titles = [
  'Seção',
  'Item',
  'Documento',
  'Alcance',
  'Quem assina',
  'Situação',
  'Fundamento',
  'Registro',
  'Aprovada por',
];

/**
 * Maps a statement column's title to its workbook column, if they differ. A table's first column always goes
 * to "Item".
 */
const placed: Record<string, string> = {
  Valor: 'Alcance',
  'Cargo e limites': 'Alcance',
  Exigência: 'Quem assina',
  'SHA-256 do arquivo': 'Documento',
  Versão: 'Alcance',
  'Registrada em': 'Registro',
  'Registrada por': 'Aprovada por',
};

/** Renders a statement of powers as a workbook with a single sheet, which can be filtered by section. */
export const statementWorkbook = ({ title, facts, sections, notes }: Statement): Promise<Buffer> => {
  const rows: Record<string, string | undefined>[] = [
    ...facts.map(([name, text]) => ({ Seção: title, Item: name, Alcance: text })),
    ...notes.map((note) => ({ Seção: title, Item: 'Observação', Alcance: note })),
    ...sections.flatMap((section) =>
      section.rows.map((cells) => ({
        Seção: section.title,
        ...Object.fromEntries(
          section.columns.map(([name], index) => [
            index === 0 ? 'Item' : (placed[name] ?? name),
            cells[index],
          ]),
        ),
      })),
    ),
  ];
  return textTableFile(
    'xlsx',
    titles,
    rows.map((row) => titles.map((name) => row[name] ?? null)),
  );
};
