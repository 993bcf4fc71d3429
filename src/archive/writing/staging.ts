import { randomUUID } from 'node:crypto';
import { closeSync, openSync, writeSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { hashBytes } from '../items/item.ts';
import type { OrderRow } from '../items/row-codec.ts';
import type { StagedOrders } from '../journal/receipts.ts';

/** A staging file for DuckDB to read, with one line per order of one area and month. */
export type Stage = {
  readonly areaId: string;
  /** First instant of the month in which the orders were created. */
  readonly month: Date;
  readonly path: string;
  readonly orders: StagedOrders;
  readonly bytes: number;
  readonly longestLine: number;
};

/** The columns of a staged line, in order. `plain` is 1 if the line's strings are not percent-encoded. */
export const stagedColumns = [
  'plain',
  'ordem_id',
  'area_id',
  'contrato_id',
  'cliente_requisitante_id',
  'cliente_participante_id',
  'data_criacao',
  'status_ordem',
  'regras_ordem',
  'metadados_ordem',
  'notificacoes_ordem',
  'logs_eventos_ordem',
  'metadados_participante',
  'logs_eventos_participante',
  'versao',
  'hash_versao',
  'arquivado_em',
] as const;

/**
 * The field separator and null marker are control characters. JSON never contains them raw, and other strings
 * that do are percent-encoded.
 */
export const separator = '\u001f';
export const nullMark = '\u001e';

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what the line format must not meet inside a text.
const special = /[\u0000-\u001f%]/;

const lineOf = (row: OrderRow, hash: string, archivedAt: Date | null): string => {
  const texts = [row.ordem_id, row.area_id, row.contrato_id, row.cliente_requisitante_id, row.status_ordem];
  const isPlain = !texts.some((text) => text !== null && special.test(text));
  const text = (value: string | null): string =>
    value === null ? nullMark : isPlain ? value : encodeURIComponent(value);
  const json = (value: string | null): string => value ?? nullMark;
  return [
    isPlain ? '1' : '0',
    text(row.ordem_id),
    text(row.area_id),
    text(row.contrato_id),
    text(row.cliente_requisitante_id),
    row.cliente_participante_id === null ? nullMark : JSON.stringify(row.cliente_participante_id),
    String(row.data_criacao.getTime()),
    text(row.status_ordem),
    json(row.regras_ordem),
    json(row.metadados_ordem),
    json(row.notificacoes_ordem),
    json(row.logs_eventos_ordem),
    json(row.metadados_participante),
    json(row.logs_eventos_participante),
    row.versao === null ? nullMark : String(row.versao),
    hash,
    archivedAt === null ? nullMark : String(archivedAt.getTime()),
  ].join(separator);
};

/**
 * Converts a row to a line of a staging file. Pass `archivedAt` when an already archived row is rewritten; if
 * it is null, the batch's archiving time is used.
 */
export const stagedOrder = (row: OrderRow, hash: string, archivedAt: Date | null = null) => ({
  orderId: row.ordem_id,
  hash,
  versao: row.versao,
  line: lineOf(row, hash, archivedAt),
});

export type Stager = ReturnType<typeof openStage>;

/**
 * Write buffer size per open staging file. It is small because there is one file per area and month, which
 * makes hundreds over three years.
 */
const flushBytes = 128 * 1024;

/** Collects hashes in one buffer that grows by doubling. */
const openHashes = (): { add: (hex: string) => void; close: () => Buffer } => {
  let block = Buffer.allocUnsafe(64 * hashBytes);
  let length = 0;
  return {
    add: (hex) => {
      if (length + hashBytes > block.length) block = Buffer.concat([block], block.length * 2);
      length += block.write(hex, length, 'hex');
    },
    close: () => block.subarray(0, length),
  };
};

/**
 * Opens the staging file of an area and month, in a folder that the run cleans up. It keeps only ids, hashes
 * and a 128 KB buffer in memory.
 */
export const openStage = (folder: string, areaId: string, month: Date) => {
  const path = join(folder, `${randomUUID()}.stage`);
  const file = openSync(path, 'w');
  const ids: string[] = [];
  const hashes = openHashes();
  const versions: (bigint | null)[] = [];
  let lines: string[] = [];
  let waiting = 0;
  let bytes = 0;
  let longestLine = 0;
  const flush = (): void => {
    if (lines.length === 0) return;
    const chunk = Buffer.from(`${lines.join('\n')}\n`);
    for (let written = 0; written < chunk.length; ) written += writeSync(file, chunk, written);
    bytes += chunk.length;
    lines = [];
    waiting = 0;
  };
  return {
    add: ({ orderId, hash, versao, line }: ReturnType<typeof stagedOrder>): void => {
      // An upper bound of the line's size in bytes: a UTF-16 code unit takes at most three in UTF-8.
      longestLine = Math.max(longestLine, line.length * 3);
      lines.push(line);
      waiting += line.length;
      ids.push(orderId);
      hashes.add(hash);
      versions.push(versao);
      if (waiting > flushBytes) flush();
    },
    orders: (): number => ids.length,
    bytes: (): number => bytes + waiting,
    close: (): Stage => {
      flush();
      closeSync(file);
      const orders = { ids, hashes: hashes.close(), versions };
      return { areaId, month, path, orders, bytes, longestLine };
    },
  };
};

export const removeStage = (stage: Stage): Promise<void> => rm(stage.path, { force: true });
