// @module-tag slow
import { mkdtemp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type OrdersStandIn, startOrdersTable } from '../../../sandbox/orders-table.ts';
import { type EachTestArchive, eachTestArchive } from '../../../test/archive/each-test-archive.ts';
import { order } from '../../../test/archive/test-archive.ts';
import { archivedOrdersTable } from '../../archive/archive.ts';
import { loadTable, setProperties } from '../../lake/lake.ts';
import { parseConfig } from '../../platform/config.ts';
import type { ReportRequest, ReportViewer } from '../contract.ts';
import { openReportMaker } from './open-renderer.ts';

let site: EachTestArchive;
let dynamo: OrdersStandIn;
eachTestArchive((made) => {
  site = made;
});
beforeAll(async () => {
  dynamo = await startOrdersTable();
});
afterAll(() => dynamo.close());

/** A version of one order, in which `owner` is the area, the requester and the participant. */
const versionOf = (owner: string, updatedOn = '2024-05-07') =>
  order('o1', {
    data_atualizacao: { S: `${updatedOn}T00:00:00Z` },
    area_id: { S: owner },
    cliente_requisitante_id: { S: owner },
    participantes: { L: [{ M: { cliente_participante_id: { S: owner } } }] },
  });

const archiveVersion = async (owner: string, updatedOn?: string): Promise<void> => {
  site.table.set(versionOf(owner, updatedOn));
  await site.archive.run();
};

/** Counts the rows of each report whose filter or viewer is `owner`. */
const rowsOf = async (owner: string, env = {}): Promise<number[]> => {
  const { folder: home, lake } = site.archive;
  const config = parseConfig({ LASTRO_HOME: home, AWS_ENDPOINT_URL_DYNAMODB: dynamo.url, ...env });
  const maker = openReportMaker({ config, db: site.database.pool, store: lake.store });
  const count = async (
    request: Pick<ReportRequest, 'kind' | 'parameters'>,
    rights: Partial<ReportViewer> = {},
  ) => {
    const { path } = await maker.produce(
      {
        request: { ...request, format: 'json', options: {} },
        viewer: { areas: 'all', clients: 'all', unmasked: false, scopes: [], ...rights },
        asOf: new Date(),
      },
      { folder: await mkdtemp(join(home, 'report-')), signal: new AbortController().signal },
    );
    return JSON.parse(await readFile(path, 'utf8')).length;
  };

  return [
    await count({ kind: 'client-overview', parameters: { clientId: owner } }, { clients: [owner] }),
    await count({ kind: 'area-orders', parameters: { areaId: owner } }),
    await count({ kind: 'order-participants', parameters: { orderId: 'o1' } }, { areas: [owner] }),
  ];
};

const owners = async (env = {}) => ({
  former: await rowsOf('OLD01', env),
  present: await rowsOf('NEW01', env),
});
const onlyPresent = { former: [0, 0, 0], present: [1, 1, 1] };
const readingDynamoDb = { REPORT_CURRENT_ORDERS: 'dynamodb' };

it('shows an order that was corrected and archived again only to its present parties', async () => {
  await archiveVersion('OLD01');
  await archiveVersion('NEW01');

  expect(await owners()).toEqual(onlyPresent);
});

it('hides the outdated version although the run ended before it could list it', async () => {
  const { lake } = site.archive;
  await archiveVersion('OLD01');
  const { metadata } = await loadTable(lake, archivedOrdersTable);
  await archiveVersion('NEW01');
  await setProperties(lake, archivedOrdersTable, metadata.properties);

  expect(await owners()).toEqual(onlyPresent);
});

it('hides an archived version as soon as DynamoDB has a newer one', async () => {
  await archiveVersion('OLD01');
  await dynamo.load([versionOf('NEW01')]);

  expect(await owners(readingDynamoDb)).toEqual(onlyPresent);
});

it('hides a version in DynamoDB that is older than the archived one', async () => {
  await archiveVersion('NEW01', '2024-05-08');
  await dynamo.load([versionOf('OLD01')]);

  expect(await owners(readingDynamoDb)).toEqual(onlyPresent);
});

it('keeps an order whose id was also given to an order created at another time', async () => {
  const namesake = { ...versionOf('NEW01'), data_criacao: { S: '2023-02-03T07:08:09.010Z' } };
  const both = { former: [1, 1, 1], present: [1, 1, 1] };
  await archiveVersion('OLD01');

  await dynamo.load([namesake]);
  expect(await owners(readingDynamoDb)).toEqual(both);

  site.table.set(namesake);
  await site.archive.run();
  expect(await owners()).toEqual(both);
});
