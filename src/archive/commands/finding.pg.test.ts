// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import {
  bankMapping,
  type HandingDesk,
  openHandingDesk,
} from '../../../test/services/builders/handed-over.ts';
import { hasPoppler, pagesOf } from '../../../test/services/builders/presented.ts';
import { register } from '../../entry/order/cli.ts';

let site: HandingDesk;
let adopted: string;

beforeAll(async () => {
  site = await openHandingDesk();
  await site.handOver({
    id: '8f14e45f-ceea',
    area: 'JUR01',
    cnpj: '12.ABC.345/01DE-35',
    razao: 'Serraria Ipê Ltda',
    contrato: 'CCB-1007',
    status: 'concluida',
    criada: '2024-03-15T12:00:00',
  });
  await site.useMapping({
    ...bankMapping,
    attributes: { ...bankMapping.attributes, nome_requisitante: 'razao' },
  });

  adopted = (await site.archive('adopt', 'assinaturas')).stdout;
  await site.archive('run');
});
afterAll(() => site.close());

const showOrder = async (name: string): Promise<unknown> => {
  const env = { LASTRO_HOME: site.desk.home, LASTRO_URL: site.desk.url, LASTRO_TOKEN: await site.desk.own() };
  return runCommand(register, ['order', 'show', name], { pool: site.desk.db, env });
};

it('`archive adopt` says in which zone it reads dates that have none', () => {
  expect(adopted).toContain('criada: 1 date without a zone, read as America/Sao_Paulo time');
});

it('`order show` says that a key from DynamoDB is archived, and where to look for a contract', async () => {
  await expect(showOrder('8f14e45f-ceea')).rejects.toThrow(
    'is archived; see `lastro archive show 8f14e45f-ceea`',
  );
  await expect(showOrder('CCB-1007')).rejects.toThrow('the report contract-orders');
});

it("`archive show` names a contract's archived orders", async () => {
  await expect(site.archive('show', 'CCB-1007')).rejects.toThrow('one of its archived orders: 8f14e45f-ceea');
});

it.skipIf(!hasPoppler)("a PDF shows an archived order's requester by the mapped name", async () => {
  const file = await site.reportFile({ kind: 'area-orders', parameters: { areaId: 'JUR01' }, format: 'pdf' });

  expect(pagesOf(file).join(' ')).toContain('Serraria Ipê');
});
