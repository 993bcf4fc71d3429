import { createReadStream, createWriteStream } from 'node:fs';
import { rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { allRows, openDuckDb, quoteText } from '../../src/platform/duckdb/session.ts';

const bytesPerRow = 109;

/**
 * Writes a deterministic CSV file of fictitious loans, of about `megabytes` MB. Returns its path and number
 * of rows.
 */
export const portfolioCsv = async (
  folder: string,
  megabytes: number,
): Promise<{ path: string; rows: number }> => {
  const rows = Math.round((megabytes * 1e6) / bytesPerRow);
  const path = join(folder, `portfolio-${rows}.csv`);
  if (await stat(path).catch(() => undefined)) return { path, rows };
  await using session = await openDuckDb({ threads: 1 });
  const pick = (salt: number, values: readonly string[]): string =>
    `[${values.map(quoteText).join(', ')}][1 + (hash(i, ${salt}) % ${values.length})::INTEGER]`;
  await session.connection.run(`COPY (
    SELECT i AS id, 'CT-' || lpad((hash(i, 1) % 100000000)::VARCHAR, 8, '0') AS contrato,
      lpad((hash(i, 2) % 100000000000000)::VARCHAR, 14, '0') AS cnpj,
      ${pick(3, ['Padaria', 'Açougue', 'Oficina', 'Transportes', 'Comércio'])} || ' ' ||
        ${pick(4, ['São João', 'Três Rios', 'Silva, Souza e Cia', 'Boa Vista'])} || ' ' || hash(i, 5) % 5000 AS cliente,
      ${pick(6, ['SP', 'RJ', 'MG', 'BA', 'RS', 'PR'])} AS uf,
      ((hash(i, 7) % 100000000) / 100)::DECIMAL(18, 2) AS valor, 1 + hash(i, 8) % 120 AS parcelas,
      (hash(i, 9) % 9000) / 1000 AS taxa, DATE '2020-01-01' + (hash(i, 10) % 2500)::INTEGER AS emissao,
      ${pick(11, ['em dia', 'em atraso', 'liquidado', 'renegociado'])} AS situacao, hash(i, 12) % 2 = 0 AS garantia
    FROM range(${rows}) t(i)) TO ${quoteText(path)} (FORMAT csv, HEADER, USE_TMP_FILE true)`);
  return { path, rows };
};

const spellings = {
  padded: `rpad(cliente, 40, ' ') AS cliente`,
  currency: `'R$ ' || replace(valor, '.', ',') AS valor`,
  odd: `if(id = '100000', '31/02/2026', emissao) AS emissao`,
};

/** Rewrites a `portfolioCsv` file with padded names, amounts with `R$`, or one impossible date. */
export const respelledCsv = async (
  clean: { path: string; rows: number },
  kind: keyof typeof spellings,
): Promise<{ path: string; rows: number }> => {
  const path = clean.path.replace(/\.csv$/, `-${kind}.csv`);
  if (await stat(path).catch(() => undefined)) return { ...clean, path };

  await using session = await openDuckDb({ threads: 1 });
  await session.connection.run(`COPY (SELECT * REPLACE (${spellings[kind]}) FROM read_csv(${quoteText(clean.path)}, all_varchar = true))
    TO ${quoteText(path)} (FORMAT csv, HEADER, DELIMITER ';', USE_TMP_FILE true)`);
  return { ...clean, path };
};

const oddEvery = 10_000;

/**
 * Rewrites a `portfolioCsv` file as a bank would export it: Windows-1252, CRLF, title lines, decimal commas,
 * day-first dates, a total row, and one irregular row in 10,000. Half of the irregular rows have a padded
 * name; the others have an impossible date.
 */
export const bankCsv = async (clean: {
  path: string;
  rows: number;
}): Promise<{ path: string; rows: number }> => {
  const path = clean.path.replace(/\.csv$/, '-bank.csv');
  const rows = clean.rows - Math.floor(clean.rows / (2 * oddEvery));
  if (await stat(path).catch(() => undefined)) return { path, rows };
  await using session = await openDuckDb({ threads: 1 });
  const [source, body] = [
    `read_csv(${quoteText(clean.path)}, types = {valor: 'DECIMAL(18,2)'})`,
    `${path}.body`,
  ];
  const money = (amount: string): string =>
    `translate(format('{:,}', trunc(${amount})::BIGINT), ',', '.') || ',' || right(${amount}::VARCHAR, 2)`;
  await session.connection.run(`COPY (
    SELECT * REPLACE (if(id % ${2 * oddEvery} = ${oddEvery - 1}, cliente || ' ', cliente) AS cliente, ${money('valor')} AS valor,
      replace(taxa::VARCHAR, '.', ',') AS taxa,
      if(id % ${2 * oddEvery} = ${2 * oddEvery - 1}, '31/02/2026', strftime(emissao, '%d/%m/%Y')) AS emissao)
    FROM ${source}) TO ${quoteText(body)} (FORMAT csv, HEADER, DELIMITER ';', NEW_LINE '\\r\\n')`);
  const [total] = await allRows(session.connection, `SELECT ${money('sum(valor)')} AS sum FROM ${source}`);
  async function* lines(): AsyncGenerator<Buffer> {
    yield Buffer.from('Carteira de crédito\r\nPosição em 31/03/2026\r\n\r\n', 'latin1');
    for await (const text of createReadStream(body, 'utf8')) yield Buffer.from(text, 'latin1');
    yield Buffer.from(`Total;;;;;${total?.['sum']};;;;;\r\n`);
  }
  await pipeline(lines(), createWriteStream(`${path}.part`));
  await rename(`${path}.part`, path);
  await rm(body);
  return { path, rows };
};
