import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openDuckDb } from '../../duckdb/session.ts';
import { fixedOffsetSince, writeCsv } from './copy-formats.ts';

const day = 86_400_000;
const clock = new Intl.DateTimeFormat('en', { timeZone: 'America/Sao_Paulo', timeZoneName: 'longOffset' });
const offsetOf = (at: number): string =>
  clock.formatToParts(at).find(({ type }) => type === 'timeZoneName')?.value ?? '';

it('writes exact timestamps to CSV with the UTC offset that Brasília had at each instant', async () => {
  const instants = {
    '2026-08-01T02:00:00.123Z': '2026-07-31T23:00:00.123-03:00',
    '2018-12-25T01:30:00Z': '2018-12-24T23:30:00-02:00',
    '2018-07-01T02:30:00Z': '2018-06-30T23:30:00-03:00',
    '1900-01-01T00:00:00Z': '1900-01-01T00:00:00Z',
  };
  const folder = await mkdtemp(join(tmpdir(), 'lastro-copied-'));
  const { connection, close } = await openDuckDb();
  try {
    const values = Object.keys(instants).map((text) => `(TIMESTAMPTZ '${text}')`);
    await connection.run(`CREATE TEMP TABLE t AS SELECT * FROM (VALUES ${values.join(', ')}) v(criada)`);
    const path = join(folder, 'a.csv');
    const file = { connection, path, rows: 't', expectedRows: values.length, progress: () => {} };
    const columns = [{ name: 'criada', title: 'Criada em', type: 'timestamp' }] as const;
    await writeCsv({ ...file, columns, signal: new AbortController().signal }, {});
    const lines = (await readFile(path, 'utf8')).trim().split('\r\n').slice(1);
    expect(lines).toEqual(Object.values(instants));
  } finally {
    await close();
    await rm(folder, { recursive: true });
  }
});

it('the time zone database confirms that Brasília has stayed at UTC-3 since its last daylight saving time ended in February 2019', () => {
  const since = Date.parse(fixedOffsetSince);
  expect(offsetOf(since - 1)).toBe('GMT-02:00');
  for (let at = since; at < Date.now() + 400 * day; at += day) expect(offsetOf(at)).toBe('GMT-03:00');
});
