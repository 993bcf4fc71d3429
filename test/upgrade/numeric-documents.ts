// An earlier release archived documents without their leading zeros. After the upgrade they are found, masked and
// erasable, both before and after a run has rewritten them, and their receipts verify.
import assert from 'node:assert/strict';
import { DynamoDBClient, PutItemCommand } from '@aws-sdk/client-dynamodb';
import { type Lastro, newSite, openLastro, put, readFile, type Site, words } from './driver.ts';
import { checkout, installRelease, type Version } from './releases.ts';

const [cnpj, cpf, otherCpf] = ['01234567000195', '01234567113', '52345671505'];
const orders = 19;

const mapping = {
  version: 2,
  key: { name: 'ordem_id', type: 'S' },
  attributes: {
    area_id: '=GIRO',
    cliente_requisitante_id: 'cliente.documento',
    data_criacao: 'em',
    data_atualizacao: 'em',
    status_ordem: 'status',
    participantes: 'assinantes',
  },
  participant: { cliente_participante_id: 'documento' },
};

const party = (document: string) => ({ M: { documento: { N: String(Number(document)) } } });

const loadOrders = async ({ ports }: Site): Promise<void> => {
  const credentials = { accessKeyId: 'local', secretAccessKey: 'local' };
  const client = new DynamoDBClient({
    endpoint: `http://127.0.0.1:${ports.dynamo}`,
    region: 'sa-east-1',
    credentials,
  });

  for (let at = 0; at < orders; at++) {
    const Item = {
      ordem_id: { S: `java-${at}` },
      em: { S: `2024-0${1 + (at % 2)}-10T12:00:00Z` },
      status: { S: 'concluida' },
      cliente: party(cnpj),
      assinantes: { L: [party(cpf), party(otherCpf)] },
    };
    await client.send(new PutItemCommand({ TableName: 'ordens', Item }));
  }
  client.destroy();
};

const report = async ({ text, site }: Lastro, kind: string, parameter: string): Promise<string> => {
  await text(
    'report',
    'new',
    kind,
    '--param',
    parameter,
    ...words('--purpose Auditoria --out report.json --force'),
  );
  return String(readFile(site, 'report.json'));
};

const checkArchive = async (current: Lastro): Promise<void> => {
  for (const client of [cnpj, cpf]) {
    const file = await report(current, 'client-orders', `clientId=${client}`);
    assert.equal(JSON.parse(file).length, orders);
    assert.doesNotMatch(file, /1234567113/);
  }
  assert.doesNotMatch(await report(current, 'participant-metadata', `participantId=${cpf}`), /1234567113/);

  const plan = await current.run(
    ...words(`archive erase --client ${cpf} --reference LGPD-1 --dry-run --json`),
  );
  assert.equal(JSON.parse(plan.stdout).found.length, orders);

  await current.text(...words('archive receipt java-0 --out new-receipt.json'));
  for (const file of ['receipt.json', 'new-receipt.json']) {
    assert.equal((await current.json('archive', 'verify', file)).valid, true);
  }
};

export const upgradeNumericDocuments = async (version: Version, folder: string): Promise<void> => {
  const site = await newSite(folder);
  put(site, 'mapping.json', mapping);
  site.env.LASTRO_ORDERS_MAPPING = 'mapping.json';

  await using old = openLastro(installRelease(version), site);
  await using current = openLastro(checkout, site);
  await old.serve(words(`sandbox orders --count 1 --port ${site.ports.dynamo} --json`));
  await loadOrders(site);
  await old.text('archive', 'run');
  await old.text(...words('archive receipt java-0 --out receipt.json'));

  await checkArchive(current);
  assert.equal((await current.json('archive', 'run')).remapped, orders);
  await checkArchive(current);

  const ids =
    'SELECT DISTINCT cliente_requisitante_id, cliente_participante_id[1] FROM ordens.ordens_arquivadas';
  assert.deepEqual(await current.rows(ids), [`${cnpj},${cpf}`]);
  console.log(`numeric documents of ${version}: ${orders} orders are found, masked and erasable`);
};
