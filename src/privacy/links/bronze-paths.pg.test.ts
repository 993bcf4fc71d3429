// @module-tag slow

import { expect, it, onTestFinished } from 'vitest';
import { openReturnsSite } from '../../../test/erasure/returns-site.ts';
import { jsonResponse, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { openConfiguredLake } from '../../lake/lake.ts';
import { definePipeline } from '../../pipelines/define.ts';
import type { Pipeline } from '../../pipelines/definition/declaration.ts';
import { parseConfig } from '../../platform/config.ts';

const [zilda, regina, stranger] = ['82640193740', '61520487371', '52998224725'];
const link = { erase: 'delete', via: 'crm.customers.customer_id' };
const code = { ...link, shown: 'clear' };

/** Loads the records with a pipeline whose personal columns only the policy file declares. Zilda is customer 7. */
const openInvoices = async (records: object[], silver: Omit<Pipeline['silver'], 'key'>, personal: object) => {
  const site = await openReturnsSite();
  const declare = async (columns: object): Promise<void> => {
    const tables = { '*': { about: '' }, 'silver.invoices': { about: '', personal: columns } };
    site.env['LAKE_POLICIES'] = await site.file('policies.json', JSON.stringify({ purposes: {}, tables }));
  };
  await declare(personal);

  const opened = await openConfiguredLake({ config: parseConfig(site.env), pool: site.pool() });
  const fixture = await pipelineFixture(site.pool(), { lake: opened.lake, api: () => jsonResponse(records) });
  onTestFinished(async () => {
    await fixture.close();
    await opened.close();
    await site.close();
  });

  const pipeline = definePipeline({
    name: 'invoices',
    about: 'Invoices',
    source: { kind: 'http', base: { env: 'X', default: 'https://crm.example' }, path: '/invoices' },
    windows: { full: true, every: 'day' },
    silver: {
      ...silver,
      rules: 'common',
      columns: { id: { type: 'string' }, ...silver.columns },
      key: ['id'],
    },
  });
  const run = async (): Promise<void> => {
    const { windows } = await fixture.run(pipeline, { refill: true }, { env: site.env });
    expect(windows.flatMap(({ error }) => error ?? [])).toEqual([]);
  };
  const idsInBronze = async (): Promise<string[]> => {
    const text = JSON.stringify(await fixture.rows('bronze.invoices', 'COLUMNS(*)::VARCHAR'));
    return [...new Set(text.match(/(hers|other)-\w+/g))];
  };

  await site.load(
    'crm.customers',
    ['customer_id,cpf', `7,${zilda}`, `8,${regina}`],
    '--personal',
    'cpf:delete',
  );
  await run();
  return { site, declare, run, idsInBronze };
};

it("the policy file's columns are erased from bronze at the pipeline's paths, and stay out", async () => {
  const records = [
    { id: 'hers-code', CustomerId: 7 },
    { id: 'hers-fallback', Client: 7 },
    { id: 'hers-cpf', Buyer: { TaxId: zilda } },
    { id: 'hers-party', Transfer: { payer: { code: 7 } } },
    { id: 'hers-undeclared', PayerCpf: zilda },
    { id: 'other-a', CustomerId: 8, Client: 7 },
  ];
  const columns = {
    customer_id: { type: 'long', from: 'CustomerId', fallbackFrom: ['Client'] },
    cpf: { type: 'string', from: 'Buyer.TaxId' },
    details: { type: 'string', from: 'Transfer' },
  } as const;
  const { site, run, idsInBronze } = await openInvoices(
    records,
    { columns, contract: { columns: 'evolve' } },
    {
      customer_id: code,
      cpf: { erase: 'delete' },
      payer_cpf: { erase: 'delete' },
      details: { parties: { 'payer.code': link } },
    },
  );

  await site.erase(zilda, 'R1');
  expect(await idsInBronze()).toEqual(['other-a']);

  records.push({ id: 'other-b', CustomerId: 8 });
  await run();
  expect(await idsInBronze()).toEqual(['other-a', 'other-b']);
});

it("she stays out of bronze after the source has renamed the key's field", async () => {
  const records: object[] = [
    { id: 'hers-a', cpf: zilda },
    { id: 'other-a', cpf: regina },
  ];
  const { site, run, idsInBronze } = await openInvoices(
    records,
    { columns: { cpf: { type: 'string' } } },
    { cpf: { erase: 'delete' } },
  );
  await site.erase(zilda, 'R1');

  records.splice(0, 2, { code: 'hers-a', cpf: zilda }, { code: 'other-b', cpf: regina });
  await run();
  expect(await idsInBronze()).toEqual(['other-a', 'other-b']);
});

it('bronze is reported as not searched while a path is unknown, and a repeated erasure then cleans it', async () => {
  const { site, declare, idsInBronze } = await openInvoices(
    [
      { id: 'hers-a', Client: 7 },
      { id: 'other-a', Client: 8 },
    ],
    {
      columns: { client: { type: 'long', from: 'Client' } },
      sql: 'SELECT id, client + 0 AS customer_id, _registro FROM registros',
    },
    { customer_id: code },
  );
  const erase = async (): Promise<object> => {
    const { stdout, exitCode } = await site.attempt('erase', zilda, '--reference', 'R1', '--json');
    return { ...JSON.parse(stdout), exitCode };
  };

  expect(await erase()).toMatchObject({
    exitCode: 1,
    lake: { unsearched: [{ table: 'bronze.invoices', declared: ['customer_id'] }] },
    needsAction: true,
    toDo: [{ place: 'bronze.invoices', text: expect.stringContaining('"field"') }],
  });
  expect(await erase()).toMatchObject({ remaining: [{ place: 'lake bronze.invoices' }] });
  expect(await site.lastro('erase', stranger, '--dry-run')).toMatchObject({ needsAction: false });

  await declare({ customer_id: { ...code, field: 'Client' } });
  expect(await erase()).toMatchObject({ lake: { unsearched: [] }, exitCode: 0 });
  expect(await idsInBronze()).toEqual(['other-a']);
});

it('a link column that the SQL only renames is found in bronze, and stays out', async () => {
  const { site, run, idsInBronze } = await openInvoices(
    [
      { id: 'hers-a', Client: 7 },
      { id: 'other-a', Client: 8 },
    ],
    {
      columns: { client: { type: 'long', from: 'Client' } },
      sql: 'SELECT id, client AS customer_id, _registro FROM registros',
    },
    { customer_id: code },
  );

  const { stdout, exitCode } = await site.attempt('erase', zilda, '--reference', 'R1', '--json');
  expect({ ...JSON.parse(stdout), exitCode }).toMatchObject({ toDo: [], exitCode: 0 });
  expect(await idsInBronze()).toEqual(['other-a']);

  await run();
  expect(await idsInBronze()).toEqual(['other-a']);
});

it('an anonymised record that arrives again loses the same fields as its stored copy', async () => {
  const records: object[] = [{ id: 'kept-a', cpf: zilda }];
  const { site, run, idsInBronze } = await openInvoices(
    records,
    { columns: { cpf: { type: 'string' } }, contract: { columns: 'evolve' } },
    { cpf: { erase: 'anonymise' } },
  );
  await site.erase(zilda, 'R1');

  records[0] = { id: 'kept-a', cpf: zilda, phone: 'hers-phone' };
  records.push({ id: 'other-a', cpf: regina });
  await run();

  expect(await idsInBronze()).toEqual(['other-a']);
  expect(await site.lines('SELECT id, cpf FROM silver.invoices')).toEqual(['kept-a,', `other-a,${regina}`]);
});
