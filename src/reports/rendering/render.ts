import { randomUUID } from 'node:crypto';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { reasonWords, stateFilterShape } from '../../orders/orders.ts';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { writeCsv, writeJson, writeNdjson, writeParquet } from '../../platform/io/writers/copy-formats.ts';
import type { OutputFile } from '../../platform/io/writers/report-file.ts';
import { timeInBrazil } from '../../shared/brazil-time.ts';
import { isCnpj, withoutPunctuation } from '../../shared/cpf-cnpj.ts';
import { maskText } from '../../shared/mask.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { money } from '../../shared/wording/formats.ts';
import { documentSpellings } from '../../shared/written/document.ts';
import type { ProduceDeps, ProducedReport, ProduceInput, ProduceOptions, ReportRows } from '../contract.ts';
import { ReportDeniedError } from '../errors.ts';
import { pdfRowLimit, type ReportHead, writePdf } from '../formats/pdf.ts';
import { contentTypes, writeHashed } from '../formats/report-file.ts';
import { writeSpreadsheet } from '../formats/spreadsheet.ts';
import { withTitles } from '../formats/titled.ts';
import { requester } from '../kinds/columns.ts';
import { inSpreadsheet, onPaper } from '../kinds/for-people.ts';
import type { ParameterName } from '../kinds/kind.ts';
import { requestedKind } from '../kinds/kinds.ts';

import { parameterRules } from '../kinds/parameters.ts';
import { statusWords } from '../kinds/words.ts';
import { authorize } from '../rights.ts';
import { withReportRows } from './report-rows.ts';

/** Maximum row count for which a file is sorted. Sorting more would need memory proportional to the rows. */
const sortedRows = 100_000;

/**
 * Produces a complete report file, or none. The file gets its final name only after the rows written match an
 * independent count.
 * @throws ReportDeniedError; ReportTooLargeError if it exceeds the format's limits; ExpectedError if rows are
 * missing; the signal's reason; errors of the lake or the operational store
 */
export const produceReport = async (
  deps: ProduceDeps,
  { request, viewer, asOf, document, withoutDesk, withOutdated }: ProduceInput,
  { folder, scratch, signal, progress = () => {} }: ProduceOptions,
): Promise<ProducedReport> => {
  const denied = authorize(request, viewer);
  const found = requestedKind(request);
  if (denied !== null || !found)
    throw new ReportDeniedError(denied ?? `unknown report kind: ${request.kind}`);

  const kind =
    request.format === 'pdf' ? onPaper(found) : request.format === 'xlsx' ? inSpreadsheet(found) : found;
  const partial = join(folder, `${randomUUID()}.partial`);

  const writeFile = async (rows: ReportRows): Promise<ProducedReport> => {
    const { connection, expectedRows, columns, coverage, snapshotId } = rows;
    progress({ rows: 0, expectedRows });
    const isSorted = expectedRows <= sortedRows;
    const sorting = rows.order.map((name) => `${quoteName(name)}${kind.isList ? ' DESC' : ''}`);
    const order = sorting.length > 0 && isSorted ? ` ORDER BY ${sorting.join(', ')}` : '';
    const file: OutputFile = {
      connection,
      rows: `report_rows${order}`,
      columns,
      expectedRows,
      path: partial,
      signal,
      progress: (done) => progress({ rows: Math.min(done, expectedRows), expectedRows }),
    };

    const isTitled = request.format === 'xlsx' || (kind.isList && request.format === 'csv');
    const showsNames = isTitled || request.format === 'pdf';
    const names = await readNames(showsNames ? deps.desk : undefined, request, file);
    const head: ReportHead = {
      title: kind.title,
      asOf,
      lines: [...headLines(request, viewer, names), periodLine(request, coverage.until)],
      names,
      document,
      coverage,
      letterhead: deps.letterhead,
    };

    const output = isTitled ? await withTitles(file, request, rows.order, names) : file;
    const written = await writeHashed(partial, () => write(output, request, head));
    signal.throwIfAborted();
    if (written.rows !== expectedRows)
      throw new ExpectedError(
        `counted ${plainCount(expectedRows, 'row')} but wrote ${written.rows}; the file was deleted. Request the report again`,
        1,
      );

    const path = join(folder, `${kind.name}.${request.format}`);
    await rename(partial, path);
    progress({ rows: written.rows, expectedRows });
    const contentType = contentTypes[request.format];
    return { ...written, path, expectedRows, contentType, snapshotId, coverage };
  };

  try {
    return await withReportRows(
      deps,
      { kind, request, viewer, withoutDesk, withOutdated, scratch, signal, outputPath: partial },
      writeFile,
    );
  } finally {
    await rm(partial, { force: true });
  }
};

const cnpjIn = (value: string | undefined): string | undefined => {
  const id = withoutPunctuation(value ?? '');
  return isCnpj(id) ? id : undefined;
};

/**
 * Loads the display names of areas and companies, for the files that people read. The others keep the ids.
 */
const readNames = async (
  desk: ProduceDeps['desk'],
  { parameters }: ProduceInput['request'],
  { connection, columns, expectedRows }: OutputFile,
): Promise<ReadonlyMap<string, string>> => {
  if (!desk) return new Map();
  const requesters = columns.some(({ name }) => name === requester.name)
    ? await allRows(
        connection,
        `SELECT DISTINCT ${requester.name} AS id FROM report_rows LIMIT ${pdfRowLimit}`,
      )
    : [];
  const { rows } = await desk.query<{ id: string; name: string }>(
    `SELECT area_id AS id, nome_area AS name FROM areas
     UNION ALL SELECT cnpj, nome FROM empresas WHERE cnpj = ANY ($1)
     UNION ALL SELECT usuario_id, nome FROM usuarios_portal WHERE usuario_id = $2`,
    [
      [...requesters.map(({ id }) => id), ...(expectedRows > 0 ? [cnpjIn(parameters.clientId)] : [])],
      parameters.createdBy,
    ],
  );
  return new Map(rows.map(({ id, name }) => [id, name]));
};

const write = async (
  file: OutputFile,
  { format, options }: ProduceInput['request'],
  head: ReportHead,
): Promise<number> => {
  const watch = watchProgress(file);
  try {
    switch (format) {
      case 'csv':
        return await writeCsv(file, options);
      case 'json':
        return await writeJson(file, options);
      case 'ndjson':
        return await writeNdjson(file, options);
      case 'parquet':
        return await writeParquet(file);
      case 'xlsx':
        return await writeSpreadsheet(file);
      case 'pdf':
        return await writePdf(file, head);
    }
  } finally {
    clearInterval(watch);
  }
};

/** States the period in whole days where it can. Its end is exclusive, so one at midnight shows the day before. */
const periodLine = ({ from, to }: ProduceInput['request'], until: string): string => {
  const inWords = (instant: string, shiftMs: number): string => {
    const moment = timeInBrazil(new Date(instant));
    return moment.endsWith('00:00')
      ? timeInBrazil(new Date(Date.parse(instant) + shiftMs)).slice(0, 10)
      : moment;
  };

  const end = to === undefined ? inWords(until, 0) : inWords(to, -1);
  return from === undefined ? `Período: até ${end}` : `Período: ${inWords(from, 0)} a ${end}`;
};

/** Describes the request's filters, for the PDF header. */
const headLines = (
  { parameters, status }: ProduceInput['request'],
  { unmasked }: ProduceInput['viewer'],
  known: ReadonlyMap<string, string>,
): string[] => {
  const shown = (text: string): string => (unmasked ? text : maskText(text));
  const inWords = (name: ParameterName, value: string): string => {
    const cnpj = ['clientId', 'requesterId', 'participantId'].includes(name) && cnpjIn(value);
    if (cnpj) {
      // A sole trader's company name often ends in their CPF.
      return [shown(known.get(cnpj) ?? ''), documentSpellings(cnpj).at(-1)].filter(Boolean).join(', ');
    }

    return (
      (name in stateFilterShape ? (statusWords[value] ?? reasonWords[value]) : known.get(value)) ??
      shown(value)
    );
  };

  const given = (Object.entries(parameters) as [ParameterName, string][])
    .filter(([name]) => name !== 'source' && name !== 'details')
    .map(
      ([name, value]) =>
        `${parameterRules[name].title}: ${name.endsWith('Cents') ? money(Number(value)) : inWords(name, value)}`,
    );
  return [...given, ...(status === undefined ? [] : [`Situação: ${statusWords[status] ?? status}`])];
};

/** Reports DuckDB's own progress estimate while it runs a COPY. */
const watchProgress = ({ connection, expectedRows, progress }: OutputFile): NodeJS.Timeout =>
  setInterval(() => {
    const { percentage } = connection.progress;
    if (percentage > 0) progress(Math.floor((expectedRows * Math.min(percentage, 99)) / 100));
  }, 200);
