// @module-tag slow
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readSettingFile } from '../../src/alerts/rules/rule-file.ts';
import { readMapping } from '../../src/archive/mapping/mapping.ts';
import { register as consolidate } from '../../src/consolidate/cli.ts';
import { parseStatement } from '../../src/lake/lake.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { openDuckDb } from '../../src/platform/duckdb/session.ts';
import { queryInteger } from '../../src/platform/http/query-number.ts';
import { parseSubjectRequest } from '../../src/privacy/access/answer.ts';
import { register as erase } from '../../src/privacy/cli.ts';
import { parameterRules } from '../../src/reports/kinds/parameters.ts';
import { orderConditions } from '../../src/reports/rendering/conditions.ts';
import { parseReportRequest } from '../../src/reports/requests/parse.ts';
import { runCommand } from '../services/builders/command-line.ts';
import { type Loading, startLoading } from './loading.ts';

const fixture = (name: string): string =>
  fileURLToPath(new URL(`../fixtures/files/${name}`, import.meta.url));

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

const run = (register: typeof erase, ...args: string[]) =>
  runCommand(register, args, { pool: t.database.pool, env: { LASTRO_HOME: t.home } });

describe('user-edited files', () => {
  it('reads an alert routing file in Windows-1252, and a DynamoDB table mapping file in Windows-1252 or with a byte order mark', async () => {
    expect(await readSettingFile('ROUTES', fixture('config/routes-windows-1252.yml'))).toContain(
      'Gerência de Operações',
    );
    expect((await readMapping(fixture('config/mapping-windows-1252.json'))).statuses).toEqual({
      CONCLUÍDA: 'concluida',
    });
    expect((await readMapping(fixture('config/mapping-bom.json'))).key.name).toBe('pk');
  });

  it('reads a SQL model in Windows-1252', async () => {
    await run(
      consolidate,
      'consolidate',
      fixture('dominio/eventos'),
      '--table',
      'd.ev',
      '--domains',
      fixture('dominio/modelos'),
    );
    expect(await t.rows('SELECT concluidas FROM d.resumo')).toEqual([[2]]);
  });
});

describe('typed values', () => {
  it('reads a user-typed date as day/month/year', async () => {
    await using session = await openDuckDb();
    const { tables } = await parseStatement(session.connection, "FROM a.b AT (TIMESTAMP => '01/12/2026')");
    expect(tables[0]?.at).toEqual({ time: new Date('2026-12-01T00:00:00Z') });
    await expect(t.lastro(['ledger', '--from', '12/31/2026'])).rejects.toThrow('found "12/31/2026"');
  });

  it('rejects a setting or query parameter such as 30.000, in which the point may be a thousands separator', () => {
    expect(() => parseConfig({ PARTNERS_TIMEOUT_MS: '30.000', RATE_LIMIT_PER_MINUTE: '6.000' })).toThrow(
      /PARTNERS_TIMEOUT_MS: expected a number without a thousands separator/,
    );
    expect([queryInteger.safeParse('25.000').success, queryInteger.parse('25000')]).toEqual([false, 25_000]);
  });

  it('a report request accepts a punctuated CNPJ and a lower-case area id as order filters', () => {
    const { request } = parseReportRequest({
      kind: 'client-orders',
      format: 'csv',
      parameters: { clientId: '70.000.002/0001-66' },
    });
    expect(request?.parameters.clientId).toBe('70000002000166');
    expect(orderConditions(request, { areas: 'all', clients: 'all' }).clients[0]?.ids).toEqual(
      expect.arrayContaining(['70000002000166', '70.000.002/0001-66']),
    );
    expect(parameterRules.areaId.condition('crd01').predicate).toMatchObject([
      { op: 'in', values: ['crd01', 'CRD01'] },
    ]);
  });

  it('accepts a punctuated CPF in data subject requests', async () => {
    expect(parseSubjectRequest({ document: '990.000.201-66', purpose: 'Pedido do titular' }).cpf).toBe(
      '99000020166',
    );
    const { stdout } = await run(
      erase,
      'erase',
      '990.000.201-66',
      '--reference',
      'LGPD-1',
      '--dry-run',
      '--json',
    );
    expect(JSON.parse(stdout)).toMatchObject({ dryRun: true });
  });
});
