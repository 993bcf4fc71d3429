import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { jsonInWords } from '../../../src/reports/formats/json-words.ts';
import type { ReportColumnDescription } from '../../../src/reports/kinds/kind.ts';
import { statusWords } from '../../../src/reports/kinds/words.ts';
import { produceReport, reportKinds } from '../../../src/reports/reports.ts';
import { maskText } from '../../../src/shared/mask.ts';
import { columnsOf, reportCases } from './report-cases.ts';
import { pdfText } from './report-files.ts';
import { type ExpectedRow, rowsAsStored, type SourceRow } from './report-oracle.ts';
import type { ReportSuiteFixture } from './report-suite.ts';

/** Looks up a participant's name in the order's metadata. The PDF shows it instead of the id. */
type NameOf = (order: string | null | undefined, at: number) => string | undefined;

const namesOf = (rows: readonly SourceRow[]): NameOf => {
  const sources = new Map(rows.map((row) => [row.ordem_id, row]));
  return (order, at) => {
    const name: unknown = JSON.parse(sources.get(order ?? '')?.metadados_participante ?? '[]')[at]?.nome;
    return typeof name === 'string' ? maskText(name) : undefined;
  };
};

const brasilia = new Intl.DateTimeFormat('pt-BR', {
  timeZone: 'America/Sao_Paulo',
  dateStyle: 'short',
  timeStyle: 'medium',
});

const money = new Intl.NumberFormat('pt-BR', { style: 'currency', currency: 'BRL' });

/** Returns a row's expected text in the PDF, without whitespace and without its JSON column. */
const onPaper = (row: ExpectedRow, columns: readonly ReportColumnDescription[], nameOf: NameOf): string =>
  columns
    .filter(({ type }) => type !== 'json')
    .map(({ name, type }) => {
      const value = row[name] ?? '';
      if (type === 'timestamp' && value !== '') return brasilia.format(Number(value)).replace(',', '');
      if (type === 'list' && value !== '')
        return (JSON.parse(value) as string[]).map((id, at) => nameOf(row.ordem_id, at) ?? id).join(', ');
      if (name === 'cliente_participante_id') return nameOf(row.ordem_id, Number(row.posicao) - 1) ?? value;
      if (name === 'valor_centavos' && value !== '') return money.format(`${value}e-2` as `${number}`);
      if (name === 'status_ordem') return statusWords[value] ?? value;
      return value;
    })
    .join('')
    .replaceAll(/\s/g, '');

/**
 * Restores a row's text from the PDF, which prints invisible characters and those without a glyph as code
 * points.
 */
const asText = (drawn: string): string =>
  drawn
    // Remove the direction marks that pdftotext adds. Marks from the data would appear as code points.
    .replaceAll(/[\u202b\u202c]/g, '')
    .replaceAll(/‹U\+([0-9A-F]{4,6})›/g, (_, code: string) => String.fromCodePoint(Number.parseInt(code, 16)))
    .replaceAll(/\s/g, '');

/**
 * Detects right-to-left text. PDF readers reorder it, so such rows are compared regardless of character
 * order.
 */
const isRightToLeft = (text: string): boolean => /\p{Script=Hebrew}/u.test(text);
const characters = (text: string): string => [...text].sort().join('');

/** Sorts rows by creation time, then order id, then position within the order. */
const inOrder = (rows: readonly ExpectedRow[]): ExpectedRow[] => {
  const place = (row: ExpectedRow): number[] =>
    ['data_criacao', 'posicao', 'evento_n'].map((name) => Number(row[name] ?? 0));
  return rows.toSorted((a, b) => {
    const [[dateA = 0, ...placesA], [dateB = 0, ...placesB]] = [place(a), place(b)];
    const ids = String(a.ordem_id) < String(b.ordem_id) ? -1 : Number(a.ordem_id !== b.ordem_id);
    return dateA - dateB || ids || placesA.reduce((turn, at, n) => turn || at - (placesB[n] ?? 0), 0);
  });
};

/** A customer's PDF shows their role after the contract. */
const withRole = (kind: string, columns: readonly ReportColumnDescription[]): ReportColumnDescription[] =>
  columns.flatMap((column) =>
    kind === 'client-orders' && column.name === 'contrato_id'
      ? [column, { ...column, name: 'papel_cliente', title: 'Papel do cliente' }]
      : [column],
  );

/** Tests that read PDF reports back with poppler and compare them with the oracle. */
export const reportPdfSuite = (
  open: () => Pick<ReportSuiteFixture, 'deps' | 'rows' | 'folder'>,
  kinds: readonly string[] = reportCases([]).map(({ kind }) => kind),
): void => {
  describe('PDF reports', () => {
    it.for(kinds)(
      'a %s PDF report shows every row in order, under its column headings',
      async (kind, { skip }) => {
        const { deps, rows, folder } = open();
        const { parameters, ...choice } =
          reportCases(rows).find((one) => one.kind === kind) ?? expect.unreachable();
        // PDF reports show one status column instead of the signing state (`situacao_assinatura`) and the
        // result (`resultado`), and who signed instead of `signatarios`.
        const columns = withRole(kind, columnsOf(kind)).filter(
          ({ name }) =>
            ![
              'situacao_assinatura',
              'resultado',
              'signatarios',
              'estado',
              'contradita_em',
              'causa_encerramento',
            ].includes(name),
        );
        const produced = await produceReport(
          deps,
          {
            request: { kind, parameters, format: 'pdf', options: {} },
            viewer: { areas: 'all', clients: 'all', unmasked: false, scopes: [] },
            asOf: new Date('2026-11-25T12:00:00Z'),
          },
          { folder: await mkdtemp(join(folder, 'file-')), signal: new AbortController().signal },
        );
        const text = await pdfText(produced.path);
        if (text === null) return skip('pdftotext (poppler-utils) is not installed');
        const borrowed = rows.filter((row) => row.cliente_requisitante_id === parameters.clientId);
        const expected = rowsAsStored(kind, rows, { ...choice, unmasked: false }).map((row) => {
          const role = borrowed.some(({ ordem_id }) => ordem_id === row.ordem_id)
            ? 'Tomador'
            : 'Participante';
          return kind === 'client-orders' ? { ...row, papel_cliente: role } : row;
        });
        expect(produced.rows).toBe(expected.length);
        const title = reportKinds.find(({ name }) => name === kind)?.title.replaceAll(' ', '') ?? '';
        const nameOf = namesOf(rows);
        const filled = columns.filter(({ name }) =>
          expected.some((row) => ![null, '', '[]'].includes(row[name] ?? null)),
        );
        const heads = filled.map((column) => column.title.replaceAll(' ', '')).join('');
        const pages = text.split(`${title}Página`).length - 1;
        expect(text).toContain(`${title}Página${pages}de${pages}`);
        const roleOf = ({ papel_cliente }) => (papel_cliente ? `como${papel_cliente.toLowerCase()}` : '');
        for (const [role, ofRole] of Map.groupBy(expected, roleOf)) {
          const orders = new Set(ofRole.map(({ ordem_id }) => ordem_id)).size;
          expect(text).toContain(`Total${role}:${orders}orde`);
        }
        expect(text).toContain('horáriossãodeBrasília(America/Sao_Paulo)');
        const body = text
          .split(heads)
          .slice(1)
          .join('')
          .replaceAll(new RegExp(`${title}Página\\d+de\\d+`, 'g'), '');
        const found = body.split(/(?=ord_[0-9A-Z]{19})/);
        expect(found.length).toBe(expected.length);
        const json = columns.find(({ type }) => type === 'json')?.name;
        for (const [at, row] of inOrder(expected).entries()) {
          const drawn = asText(found[at]?.replace(/Abrangeasordens.*/, '') ?? '');
          const wanted = onPaper(row, columns, nameOf);
          const stored = json === undefined ? '' : (row[json] ?? '');
          // The JSON document is always the last column.
          const whole = wanted + (stored && jsonInWords(stored, true).replaceAll(/\s/g, ''));
          if (isRightToLeft(whole)) expect(characters(drawn)).toBe(characters(whole));
          else expect(drawn).toBe(whole);
        }
      },
    );
  });
};
