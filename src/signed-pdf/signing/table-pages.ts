import { buffer } from 'node:stream/consumers';
import { colours, newDocument, openSheet, type Sheet } from '../../platform/io/writers/pdf-sheet.ts';
import { signaturePlaceholder } from './placeholder.ts';

/** A table under a heading. Column widths are fractions of the page's width. */
export type Section = {
  title: string;
  columns: readonly (readonly [title: string, width: number])[];
  rows: string[][];
};

/** A document in Portuguese that consists of facts, notes and tables. */
export type TableDocument = {
  title: string;
  facts: [string, string][];
  sections: Section[];
  notes: string[];
};

type Attachment = { name: string; type: string; description: string; content: Buffer };

const writeSection = (sheet: Sheet, { title, columns, rows }: Section): void => {
  sheet.heading(title);
  sheet.table(
    [
      columns.map(([text, width]) => ({ text, width, size: 8, colour: colours.faint, header: true })),
      ...rows.map((row) => columns.map(([, width], index) => ({ text: row[index] ?? '', width, size: 8.5 }))),
    ],
    { ruled: true },
  );
};

/** Lays out a document as a PDF that is ready to be signed. */
export const tablePages = (
  { title, facts, sections, notes }: TableDocument,
  { bank, at, attachment }: { bank: string; at: Date; attachment?: Attachment },
): Promise<Buffer> => {
  const document = newDocument({ title, bank, at });
  const sheet = openSheet(document);
  sheet.text('P', bank, { font: 'small', colour: colours.faint });
  sheet.text('H1', title, { font: 'bold', size: 16, gap: 8 });
  sheet.table(
    facts.map(([name, text]) => [
      { text: name, width: 0.16, colour: colours.faint, header: true },
      { text, width: 0.84 },
    ]),
    { ruled: false },
  );
  for (const note of notes) sheet.text('P', note, { size: 8.5 });
  for (const section of sections) writeSection(sheet, section);

  if (attachment) {
    const { content, ...about } = attachment;
    const options = { ...about, creationDate: at, modifiedDate: at, relationship: 'Data' };
    document.file(content, options);
  }
  sheet.finish(
    (page, pages) =>
      `Assinada digitalmente. Confira no painel de assinaturas do seu leitor de PDF.  ·  Página ${page} de ${pages}`,
  );
  signaturePlaceholder(document, { at, reason: title });
  document.end();
  return buffer(document);
};
