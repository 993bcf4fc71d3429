import { buffer } from 'node:stream/consumers';
import PDFDocument from 'pdfkit';
import { colours, margins, openSheet, type Sheet } from '../../platform/io/writers/pdf-sheet.ts';
import { statementFile } from '../../quorum/quorum.ts';
import { signaturePlaceholder } from '../../signed-pdf/signed-pdf.ts';
import type { Section, Statement } from './content.ts';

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

/** Lays out a statement as a PDF that is ready to be signed, with its manifest `jws` attached. */
export const statementPages = (
  { title, facts, sections, notes }: Statement,
  { bank, at, jws }: { bank: string; at: Date; jws: string },
): Promise<Buffer> => {
  const document = new PDFDocument({
    size: 'A4',
    margins,
    pdfVersion: '1.7',
    tagged: true,
    bufferPages: true,
    displayTitle: true,
    lang: 'pt-BR',
    info: { Title: title, Author: bank, Producer: 'Lastro', Creator: 'Lastro', CreationDate: at },
  });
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
  const attachment = {
    name: statementFile,
    type: 'application/jose',
    description: 'Vínculo entre este PDF e as chaves públicas',
    creationDate: at,
    modifiedDate: at,
    relationship: 'Data',
  };
  document.file(Buffer.from(jws), attachment);
  sheet.finish(
    (page, pages) =>
      `Assinada digitalmente. Confira no painel de assinaturas do seu leitor de PDF.  ·  Página ${page} de ${pages}`,
  );
  signaturePlaceholder(document, { at, reason: title });
  document.end();
  return buffer(document);
};
