import { describe, expect, it } from 'vitest';
import { parseSqlFile } from './parse.ts';

describe.each(['transform', 'domain'] as const)('a %s', (kind) => {
  it('declassifies single columns, each with a reason', () => {
    const text = [
      '-- declassify Idade: whole years',
      '-- declassify "faixa etária": five bands',
      'SELECT 1',
    ].join('\n');

    const { declassify, declassifiedColumns } = parseSqlFile(text, kind).settings;

    expect([declassify, declassifiedColumns]).toEqual([
      undefined,
      { idade: 'whole years', 'faixa etária': 'five bands' },
    ]);
  });

  it('has a partition, a zone, tests and alerts', () => {
    const text = [
      '-- key: dia, id',
      '-- partition: dia',
      '-- zone: America/Sao_Paulo',
      'SELECT dia, id FROM events',
      '-- test: has ids',
      'FROM result WHERE id IS NULL',
      '-- alert: too many (critical)',
      '-- label: dia',
      'SELECT dia FROM result GROUP BY dia HAVING count(*) > 9',
    ].join('\n');

    expect(parseSqlFile(text, kind)).toMatchObject({
      settings: { key: ['dia', 'id'], zone: 'America/Sao_Paulo' },
      partition: 'dia',
      tests: [{ name: 'has ids', line: 5 }],
      alerts: [{ name: 'too many', severity: 'critical', label: ['dia'] }],
    });
  });

  it.each([
    ['  -- zona: America/Sao_Paulo\nSELECT 1', '`-- zone: America/Sao_Paulo`'],
    ['-- Timezone: America/Sao_Paulo\nSELECT 1', '`-- zone: America/Sao_Paulo`'],
    ['-- zone America/Sao_Paulo\nSELECT 1', '`-- zone: America/Sao_Paulo`'],
    ['-- partition by: dia\nSELECT 1', '`-- partition: dia`'],
    ['SELECT 1\n-- test: t\n  -- readers: admin\nFROM result', '`-- readers: admin`, at the top'],
    ['SELECT 1\n-- alert: late [critical]\nSELECT 1 FROM result', 'end the line with (critical)'],
    ['-- reader: admin\nSELECT 1', 'Did you mean `-- readers:`?'],
    ['-- readers: nobody knows\nSELECT 1', 'expected `-- readers:`'],
    ['-- zone: the south\nSELECT 1', 'expected `-- zone:` a time zone'],
    ['-- partition: by day, then topic\nSELECT 1', 'expected `-- partition:` one column'],
    ['-- unwrap: yes\nSELECT 1', '`-- unwrap:'],
    ['-- readers: admin\n-- readers: lake\nSELECT 1', '`-- readers:` is already on line 1'],
    ['-- declassify nome:\nSELECT 1', 'one `-- declassify COLUMN: REASON` for each column'],
    ['-- declassify cep, uf: regions\nSELECT 1', 'one `-- declassify COLUMN: REASON` for each column'],
    ['SELECT 1\n-- test: t\n-- declassify cpf: too late\nFROM result', 'to the top of the file'],
    ['SELECT 1\n-- alert: slow', 'expected a SELECT'],
  ])('refuses %j', (text, correction) => {
    expect(() => parseSqlFile(text, kind)).toThrow(correction);
  });

  it.each([
    '-- Note: none',
    '-- Done: UTC times only',
    '-- key columns',
    '  -- total: in cents',
    '-- https://wiki.example',
  ])('leaves the prose %j alone', (comment) => {
    expect(parseSqlFile(`${comment}\nSELECT 1`, kind).lines).toEqual({});
  });
});

it('refuses a list of 200,000 values before any engine sees it', () => {
  const values = Array.from({ length: 200_000 }, (_, at) => at);

  expect(() => parseSqlFile(`SELECT 1 IN (${values})`, 'transform')).toThrow(
    'load a long list of values as a table',
  );
});
