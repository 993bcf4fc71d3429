import { expect, test } from 'vitest';
import { cpfOf } from '../../../sandbox/documents.ts';
import { allRows, openDuckDb, quoteText } from '../../platform/duckdb/session.ts';
import { headOfficeOf } from '../../shared/cpf-cnpj.ts';
import { readDocument } from '../../shared/written/document.ts';
import { isValidKeySql, keySql } from './key-sql.ts';

const marks = ['', '.', '-', '/', ' ', '\t', '\u00a0', '–', '\u200b'];

test.each([
  ['cpf', (at: number) => cpfOf(at ** 5 + 1_000)],
  [
    'cnpj',
    (at: number) =>
      headOfficeOf(
        (at ** 7 + 9)
          .toString(at % 2 ? 10 : 36)
          .toUpperCase()
          .padStart(8, '0'),
      ),
  ],
] as const)('SQL and request validation normalise a %s in the same way', async (keyType, documentOf) => {
  const texts = Array.from({ length: 60 }, (_, at) => documentOf(at))
    .flatMap((valid, at) => [
      valid,
      `${valid.slice(0, -1)}${at % 10}`,
      `${valid.slice(0, -2)}${at % 10}${valid.at(-1)}`,
    ])
    .flatMap((text) => marks.map((mark) => `${text.slice(0, -2)}${mark}${text.slice(-2)}`))
    .concat('', 'n/d', '191', '0', '11111111111', '00000000000', '999999999999999999');
  await using session = await openDuckDb();
  const rows = await allRows(
    session.connection,
    `SELECT texto, CASE WHEN ${isValidKeySql('chave', { keyType })} THEN chave::VARCHAR END AS lida
     FROM (SELECT texto, ${keySql('texto', { keyType })} AS chave FROM unnest([${texts.map(quoteText).join(', ')}]) t (texto))`,
  );
  expect(rows.filter(({ lida }) => lida !== null).length).toBeGreaterThan(500);
  expect(rows.map(({ lida }) => lida)).toEqual(
    rows.map(({ texto }) => readDocument(String(texto), keyType)?.replace(/^0+/, '') ?? null),
  );
});
