import { describe, expect, it } from 'vitest';
import { dateOfSerial, readDate, typedDate, typedInstant } from './date.ts';
import { readDocument } from './document.ts';
import { isShortenedNumber, mayHaveThousands, readCents, readNumber } from './number.ts';

describe('numbers', () => {
  it.each([
    ['1.234', '1.234', '1234'],
    ['0.123', '0.123', undefined],
    ['1.234.567', undefined, '1234567'],
    ['R$ -1.250,50', undefined, '-1250.50'],
    ['(1,250.50)', '-1250.50', undefined],
    ['1\u00a0234,5-', undefined, '-1234.5'],
    ['12,5%', undefined, '0.125'],
    ['１２．５', '12.5', undefined],
    ['5e+05', '500000', '500000'],
    ['1.250E-03', '0.001250', undefined],
    ['01.02.03', undefined, undefined],
    ['(11)', undefined, undefined],
    ['--1', undefined, undefined],
    ['.', undefined, undefined],
  ])(
    'reads the number %s as %s if the decimal separator is a point, and as %s if it is a comma',
    (text, point, comma) => {
      expect([readNumber(text)?.['.'], readNumber(text)?.[',']]).toEqual([point, comma]);
    },
  );

  it('reads money amounts, treating a point or comma before three digits as a thousands separator', () => {
    expect(['25.000', '1250.5', 'R$ 1.250,50', '0,005', '7E+13'].map((text) => readCents(text))).toEqual([
      2_500_000n,
      125_050n,
      125_050n,
      undefined,
      undefined,
    ]);
    expect(readCents('25.000', '.')).toBeUndefined();
  });

  it('flags numbers in settings that may have a thousands separator', () => {
    expect(['30000', '0.125', '1.5', '30.000', '6,000'].filter(mayHaveThousands)).toEqual([
      '30.000',
      '6,000',
    ]);
  });

  it('recognises long numbers that a spreadsheet shortened to scientific notation', () => {
    expect(['2,02612E+11', '7E+13', '1.25E+03', '5e+12'].map(isShortenedNumber)).toEqual([
      true,
      true,
      false,
      false,
    ]);
  });
});

describe('dates', () => {
  it.each([
    ['01/12/2026', '2026-12-01'],
    ['1.2.2026', '2026-02-01'],
    ['2026/02/01', '2026-02-01'],
    ['5 de março de 2026', '2026-03-05'],
    ['Mar 5, 2026', '2026-03-05'],
    ['01/12/2026 2:30 PM', '2026-12-01T14:30:00'],
    ['2026-12-01 14:30:05.25-03', '2026-12-01T14:30:05.25-03:00'],
    ['12/31/2026', undefined],
    ['01/12/26', undefined],
    ['2026-02-29', undefined],
    ['2026-12-01 24:00', undefined],
  ])('reads the user-entered date %s as %s', (text, iso) => {
    expect(typedDate(text)).toBe(iso);
  });

  it('reads a time without an offset as UTC, a two-digit year in the given century, and spreadsheet serial dates', () => {
    expect(typedInstant('01/12/2026 10:00')?.toISOString()).toBe('2026-12-01T10:00:00.000Z');
    expect([readDate('05/03/26')?.dmy, readDate('05/03/26', 1900)?.mdy]).toEqual([
      '2026-03-05',
      '1926-05-03',
    ]);
    expect(readDate('01.02.03')).toBeUndefined();
    expect([1, 61, 46086.5].map(dateOfSerial)).toEqual(['1900-01-01', '1900-03-01', '2026-03-05T12:00:00']);
  });
});

it('reads a CPF or CNPJ, and restores its leading zeros only if told which of the two it is', () => {
  expect(readDocument(' 12.abc.345/01de-35 ')).toBe('12ABC34501DE35');
  expect([readDocument('123456797'), readDocument('123456797', 'cpf')]).toEqual([undefined, '00123456797']);
  expect(readDocument('74246000108', 'cnpj')).toBe('00074246000108');
  expect(readDocument('990.000.201-66', 'cnpj')).toBeUndefined();
});
