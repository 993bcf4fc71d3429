// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openMigrationFixture, type StandInFixture } from '../../../test/services/builders/sqlserver.ts';
import type { DateFormat } from './dates.ts';

let fixture: StandInFixture;
beforeAll(async () => {
  fixture = await openMigrationFixture('');
});
afterAll(() => fixture.close());

const load = async (type: string, script: string, format?: DateFormat) => {
  const table = `DROP TABLE IF EXISTS T CREATE TABLE T (Id int IDENTITY PRIMARY KEY, Dia ${type}, Nota varchar(20))`;
  const loaded = await fixture.server.load(`${table}\n${script}`, format);
  const { rows } = await fixture.server.pool.query(
    'SELECT left(dia::text, 10) AS dia, nota FROM t ORDER BY id',
  );
  return { ...loaded, rows, days: rows.map(({ dia }) => dia) };
};

const insert = (...days: string[]) => days.map((day) => `INSERT T (Dia) VALUES ('${day}')`).join('\n');

it.for([
  ['date', `SET DATEFORMAT dmy\nGO\n${insert('10/02/1995')}`],
  ['datetime', `SET LANGUAGE N'Brazilian'; ${insert('10-02-95 08:30')}`],
  ['datetime2', `SET LANGUAGE [Português] ${insert('10.2.1995')}`],
  ['date', `SET DATEFORMAT dmy ${insert('1995-02-10')}`],
  ['datetime', `SET DATEFORMAT dmy ${insert('1995-02-10T08:30:00')}`],
  ['date', `SET LANGUAGE Spanish SET DATEFORMAT mdy ${insert('02/10/1995')}`],
  ['date', "SET DATEFORMAT dmy INSERT T (Dia) SELECT '10/02/1995'"],
  ['date', "INSERT T (Dia) VALUES (CONVERT(date, '10/02/1995', 103))"],
  ['datetime2', `SET DATEFORMAT dmy ${insert('19900101')} UPDATE T SET Dia = '10/02/1995'`],
  ['datetime2', `SET DATEFORMAT ydm ${insert('19950210')}`],
  ['datetimeoffset', insert('19950210 08:30:00 -03:00')],
  ['date', 'INSERT T (Dia) VALUES (CAST(0x0D1D0B00 AS Date))'],
  ['datetime', 'INSERT T (Dia) VALUES (CAST(0x000087B2008C1360 AS DateTime))'],
  ['smalldatetime', 'INSERT T (Dia) VALUES (CAST(0x87B201FE AS SmallDateTime))'],
] as const)('a %s is the 10th of February in %s', async ([type, script]) => {
  expect(await load(type, script)).toMatchObject({ days: ['1995-02-10'], skipped: [], notices: [] });
});

it('a day-first session reads a datetime as year, day, month, and says so', async () => {
  expect(await load('datetime', `SET DATEFORMAT dmy ${insert('1995-10-02')}`)).toMatchObject({
    days: ['1995-02-10'],
    notices: [expect.stringContaining('year, day, month')],
  });
});

it('a script whose dates prove that it is day first is read so, and its text is unchanged', async () => {
  expect(
    await load('date', "INSERT T VALUES ('10/02/1995', '10/02/1995'), ('26/10/2000', '')"),
  ).toMatchObject({
    rows: [{ dia: '1995-02-10', nota: '10/02/1995' }, { dia: '2000-10-26' }],
    notices: [expect.stringContaining('read day first')],
  });
});

it('dates that prove nothing are read month first with a notice, unless the user chooses', async () => {
  expect(await load('date', insert('10/02/1995'))).toMatchObject({
    days: ['1995-10-02'],
    notices: [expect.stringContaining('--dateformat dmy: line 2')],
  });
  expect(await load('date', insert('10/02/1995'), 'dmy')).toMatchObject({
    days: ['1995-02-10'],
    notices: [],
  });
});

it('dates in both orders are a contradiction, unless the user chooses', async () => {
  const script = insert('10/26/2000', '26/10/2000');
  expect(await load('date', script)).toMatchObject({ contradictions: [3] });
  expect(await load('date', script, 'dmy')).toMatchObject({ contradictions: [], skipped: [{ line: 2 }] });
});

it('options that change values are listed, and the assessment and the certificate name what was skipped', async () => {
  const { skipped } = await load(
    'date',
    `SET NOCOUNT, ANSI_NULLS, ANSI_WARNINGS ON SET ROWCOUNT 1\nSET LANGUAGE Thai\n${insert('20260101', '20260102', 'ontem')}`,
  );
  expect(skipped.map(({ line }) => line)).toEqual([2, 3, 6]);

  const sentence = expect.stringMatching(/skipped 3 .*SET ROWCOUNT 1 \(line 2\).*INSERT T \(line 6\)\.$/);
  expect(await fixture.assess()).toMatchObject({ rows: 2, caveats: [sentence] });
  expect((await fixture.move()).notProven?.at(-1)).toEqual(sentence);
});
