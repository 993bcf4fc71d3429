// @module-tag slow
// @module-tag extended
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openReturnsSite } from '../../../test/erasure/returns-site.ts';
import {
  dynamoDbExport,
  firehoseKey,
  firehoseObject,
  logRecord,
  writeFiles,
} from '../../../test/files/aws-files.ts';

const [zilda, regina] = ['82640193740', '61520487371'];
const domains = join(import.meta.dirname, '../../../examples/domains/cloudwatch');

it('an erased person stays out of a DynamoDB export and of CloudWatch logs, and her mentions are listed', async () => {
  const site = await openReturnsSite();
  onTestFinished(site.close);
  const personal = { document: { shown: 'hidden', erase: 'delete', field: 'message.cpf' } };
  const policies = { purposes: {}, tables: { 'app.logs': { about: '', personal }, '*': { about: '' } } };
  site.env['LAKE_POLICIES'] = await site.file('policies.json', JSON.stringify(policies));

  const record = logRecord({
    hers: `{"cpf":"${zilda}"}`,
    other: `{"cpf":"${regina}"}`,
    text: `consulta de ${zilda}`,
  });
  const logs = await writeFiles(join(site.folder, 'logs'), {
    [firehoseKey(0)]: firehoseObject(record).subarray(0, -12),
  });
  const deliver = async (day: number): Promise<void> => {
    const hers = { id: { S: 'hers' }, cpf: { S: zilda }, saldo: { N: String(day) } };
    const other = { id: { S: 'other' }, cpf: { S: regina }, nota: { S: `indicada por ${zilda}` } };
    const folder = await writeFiles(join(site.folder, `export-${day}`), dynamoDbExport([[hers], [other]]));
    const flags = ['--format', 'dynamodb', '--replace', '--key', 'id', '--personal', 'cpf:delete'];
    await site.lastro('load', folder, '--table', 'app.items', ...flags);

    await writeFiles(logs, { [firehoseKey(day)]: firehoseObject(record) });
    await site.lastro(
      'consolidate',
      logs,
      '--table',
      'app.logs',
      '--format',
      'cloudwatch-logs',
      '--domains',
      domains,
    );
  };
  await deliver(1);
  expect(await site.lines('SELECT reason FROM app.logs_quarantine')).toEqual(['truncated']);

  const { stdout } = await site.attempt('erase', zilda, '--reference', 'R1');
  for (const table of ['app.items', 'app.logs', 'app.logs_quarantine']) {
    expect(stdout).toContain(`${table}: 1 row, the CPF is in`);
  }

  await deliver(2);

  expect(await site.lines('SELECT id FROM app.items')).toEqual(['other']);
  expect(await site.lines('SELECT id, epoch_ms(logged_at) FROM app.log_events')).toEqual([
    'other,1709294400123',
    'text,1709294400123',
  ]);

  await site.lastro('table', 'delete', 'app.logs', '--where', "(document ->> '$.id') = 'text'");
  await site.erase(zilda, 'R1');
  expect(await site.lines('SELECT reason FROM app.logs_quarantine')).toEqual([]);
});
