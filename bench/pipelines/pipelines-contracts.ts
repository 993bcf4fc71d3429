import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { definePipeline } from '../../src/pipelines/define.ts';
import type { Pipeline } from '../../src/pipelines/definition/declaration.ts';

/**
 * A table of loan contracts. The first load, on the date `start`, has `rows` contracts, and each later day
 * brings an increment of 1,000 rows.
 */
export type Contracts = {
  readonly name: string;
  readonly rows: number;
  readonly isWide: boolean;
  readonly isRecent: boolean;
  readonly start: string;
  /** A folder with the pages of the first load, so that generating them is not measured. */
  readonly pages?: string | undefined;
};

const dates = Array.from({ length: 1_095 }, (_, n) =>
  new Date(Date.UTC(2023, 0, 1 + n)).toISOString().slice(0, 10),
);

/**
 * Returns a loan contract of about 230 bytes of JSON, or 3 KB if `isWide`. `pipelines-growth-dlt.py`
 * generates the same 230-byte rows.
 */
export const contract = (id: number, day: number, isWide: boolean) => {
  const digest = hash('md5', String(id));
  const n = Number.parseInt(digest.slice(0, 8), 16);
  return {
    id,
    contrato: digest,
    cliente: String(10_000_000_000 + n),
    produto: ['cdc', 'consignado', 'cartao', 'imobiliario'][n % 4],
    agencia: n % 3_000,
    valor: `${1_000 + (n % 90_000)}.50`,
    saldo: `${(n % 9_000) + day}.25`,
    dia: dates[id % dates.length],
    situacao: day === 0 ? 'em_dia' : 'atraso',
    nota: isWide ? hash('sha512', digest).repeat(22) : `proposta ${digest.slice(8, 24)} canal ${n % 7}`,
  };
};

/**
 * Returns one day's increment: 500 changed contracts (the newest, or spread over the whole table) and 500 new
 * ones.
 */
const increment = ({ rows, isWide, isRecent }: Contracts, day: number) => {
  const next = rows + (day - 1) * 500;
  return Array.from({ length: 500 }, (_, n) => [
    contract(isRecent ? next - 1 - n : Math.floor((n * rows) / 500) + day, day, isWide),
    contract(next + n, 0, isWide),
  ]).flat();
};

const [text, money] = [{ type: 'string' }, { type: 'decimal(18,2)' }] as const;

export const contractsPipeline = (table: Contracts): Pipeline => {
  const { name, rows, isWide, start } = table;
  return definePipeline({
    name,
    about: 'a table that grows',
    source: {
      kind: 'custom',
      name,
      read: async ({ next, from: window }) => {
        const day = (window.getTime() - Date.parse(start)) / 86_400_000;
        const from = Number(next ?? 0);
        const to = day > 0 ? rows : Math.min(rows, from + (isWide ? 1_000 : 10_000));
        const after = to < rows ? String(to) : null;
        if (table.pages && day === 0)
          return { body: await readFile(join(table.pages, `${from}.json`)), address: 'file', next: after };
        const page =
          day > 0
            ? increment(table, day)
            : Array.from({ length: to - from }, (_, n) => contract(from + n, 0, isWide));
        return {
          body: Buffer.from(JSON.stringify(page)),
          address: 'generated',
          next: after,
        };
      },
    },
    windows: [{ every: 'day', from: start, catchUpSpan: 1 }],
    silver: {
      columns: {
        id: { type: 'long' },
        contrato: text,
        cliente: text,
        produto: text,
        agencia: { type: 'int' },
        valor: money,
        saldo: money,
        dia: { type: 'date' },
        situacao: text,
        nota: text,
      },
      key: ['id'],
    },
    gold: [
      {
        name: `carteira_${name}`,
        key: ['id'],
        sql: `SELECT id, cliente, valor - saldo AS pago, situacao FROM silver.${name}`,
      },
    ],
  });
};
