// @module-tag slow

import { expect, it } from 'vitest';
import {
  type ConsolidateFixture,
  eachTestConsolidates,
} from '../../../test/services/builders/consolidate.ts';
import { setHiveManifests } from '../../lake/catalog/hive-manifests.ts';
import { defaultSpec } from '../../lake/iceberg/metadata.ts';
import { firingAlerts, loadTable } from '../../lake/lake.ts';
import { rollbackRun } from '../rollback.ts';
import { parseDomain } from './models.ts';

let fixture: ConsolidateFixture;
eachTestConsolidates((made) => {
  ({ fixture } = made);
});

const event = (id: number, em: string): string => `${JSON.stringify({ id, em })}\n`;
const at = (time: string) => () => new Date(time);
const shown = (value: unknown): unknown => (value instanceof Date ? value.toISOString().slice(5, 10) : value);
const rowsOf = async (name: string): Promise<string[]> =>
  (await fixture.rows(`kconnect.${name}`)).map((row) => Object.values(row).map(shown).join(' ')).sort();
const partitionsOf = async (name: string): Promise<string[]> =>
  defaultSpec((await loadTable(fixture.lake, `kconnect.${name}`)).metadata).fields.map((field) => field.name);

const perDay =
  "SELECT (payload ->> 'em')::TIMESTAMPTZ::DATE AS dia, count(*)::INT AS n FROM events GROUP BY dia";

it('partitions by a local day, and raises and resolves an alert, also in a rollback', async () => {
  const alert = '-- alert: busy day (critical)\nSELECT dia, n FROM result WHERE n > 1';
  const text = `-- key: dia\n-- partition: dia\n-- zone: America/Sao_Paulo\n${perDay}\n${alert}`;
  const domains = [parseDomain('dias.sql', text)];

  await fixture.put('a.jsonl', event(1, '2024-01-02T01:00:00Z') + event(2, '2024-01-02T12:00:00Z'));
  await fixture.run({ domains });
  await fixture.put('b.jsonl', event(3, '2024-01-01T12:00:00Z'));
  const notices: string[] = [];
  const { runId } = await fixture.run({
    domains,
    report: { notice: ({ message }) => notices.push(message) },
  });

  expect(await rowsOf('dias')).toEqual(['01-01 2', '01-02 1']);
  expect(await partitionsOf('dias')).toEqual(['dia']);
  expect(notices).toContain('kconnect.dias: CRITICAL: busy day (1 row: dia = 2024-01-01, n = 2)');
  expect(await firingAlerts(fixture.deps.pool, 'kconnect.dias')).toMatchObject([
    { name: 'busy day', severity: 'critical', key: 'dia = 2024-01-01' },
  ]);

  await rollbackRun({ ...fixture.deps, domains }, { runId });
  expect(await rowsOf('dias')).toEqual(['01-01 1', '01-02 1']);
  expect(await firingAlerts(fixture.deps.pool, 'kconnect.dias')).toEqual([]);
});

it('says that the Hive table must be created again if an edit changes the partitions', async () => {
  await fixture.put('a.jsonl', event(1, '2024-01-02T12:00:00Z'));
  await fixture.run({ domains: [parseDomain('dias.sql', `-- key: dia\n-- partition: dia\n${perDay}`)] });
  await setHiveManifests(fixture.lake, await loadTable(fixture.lake, 'kconnect.dias'), true);

  const notices: string[] = [];
  const domains = [parseDomain('dias.sql', `-- key: dia\n${perDay}`)];
  await fixture.run({ domains, report: { notice: ({ message }) => notices.push(message) } });

  expect(await partitionsOf('dias')).toEqual([]);
  expect(notices).toContainEqual(expect.stringMatching(/Hive manifests.*lastro table hive kconnect.dias/));
});

it('keeps events.day in UTC, and partitions by a local day of ingestion', async () => {
  const zoned = (name: string, day: string) =>
    parseDomain(
      `${name}.sql`,
      `-- key: day\n-- zone: America/Sao_Paulo\nSELECT ${day}, count(*)::INT AS n FROM events GROUP BY 1`,
    );
  const domains = [zoned('utc', 'day'), zoned('local', 'ingested_at::DATE AS day')];

  await fixture.put('a.jsonl', event(1, ''));
  await fixture.run({ domains, clock: at('2024-01-02T12:00:00Z') });
  await fixture.put('b.jsonl', event(2, ''));
  await fixture.run({ domains, clock: at('2024-01-03T01:00:00Z') });

  expect(await rowsOf('utc')).toEqual(['01-02 1', '01-03 1']);
  expect(await partitionsOf('utc')).toEqual(['day']);
  expect(await rowsOf('local')).toEqual(['01-02 2']);
  expect(await partitionsOf('local')).toEqual(['day']);
});

it.each([
  ['-- partition: daily', 'expected the column daily'],
  ['-- zona: America/Sao_Paulo', 'Did you mean `-- zone:`?'],
])('loads the events and builds the other domains beside one with %s', async (header, error) => {
  const query = '-- key: day\nSELECT day, count(*)::INT AS n FROM events GROUP BY day';
  const domains = [parseDomain('dias.sql', `${header}\n${query}`), parseDomain('outro.sql', query)];
  await fixture.put('a.jsonl', event(1, ''));

  await expect(fixture.run({ domains })).rejects.toThrow(error);
  expect(await rowsOf('outro')).toHaveLength(1);
});
