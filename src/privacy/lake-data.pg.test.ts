// @module-tag slow
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  dotted,
  type ErasureDesk,
  gaspar,
  listed,
  openErasureDesk,
  osvaldo,
} from '../../test/erasure/erasure-desk.ts';
import { exportNow } from '../../test/services/builders/export-now.ts';
import { ingestEvents } from '../../test/services/builders/ingest-events.ts';
import { type PipelineFixture, pipelineFixture } from '../../test/services/builders/pipelines.ts';
import { register as access } from '../entry/commands/access.ts';
import { createTag, loadTable } from '../lake/lake.ts';
import { register as modelCommands } from '../models/cli.ts';
import { recordAudit } from '../platform/security/audit.ts';
import { answerDocument } from './access/document.ts';
import type { Leftovers } from './leftovers.ts';

let desk: ErasureDesk;
let pipelines: PipelineFixture;

beforeAll(async () => {
  desk = await openErasureDesk();
  pipelines = await pipelineFixture(desk.db, { folder: desk.home });
});
afterAll(async () => {
  await pipelines.close();
  await desk.close();
});

it("erasure deletes a stream's events only if the field declared as personal holds the CPF, and reports matches in other fields", async () => {
  const cpf = '77100555590';
  const [own, others] = [
    `{"titular":{"cpf":"${cpf}"}}`,
    `{"titular":{"cpf":"${osvaldo}"},"avalista":"${cpf}"}`,
  ];
  for (const stream of ['avais', 'avisos'])
    await ingestEvents({ pool: desk.db, lake: pipelines.lake }, stream, '2024-01-10', [
      ['a', own],
      ['b', others],
    ]);
  expect((await desk.subjectReport(cpf)).lake.map(({ rows }) => rows)).toEqual([2, 2]);
  expect(JSON.stringify(await desk.subjectReport(cpf))).not.toContain(osvaldo);
  expect(await desk.erase(cpf)).toMatchObject({
    exitCode: 1,
    remaining: [
      { place: 'lake bronze.avais', rows: 1 },
      { place: 'lake bronze.avisos', rows: 2 },
    ],
  });
  expect(await pipelines.rows('bronze.avais', 'documento')).toEqual([{ documento: others }]);
});

describe('personal data in the lake', () => {
  const cpf = '01234567890';
  const why = ({ remaining }: Leftovers) =>
    Object.fromEntries(remaining.map((each) => [each.place, each.why]));

  it('erasure keeps and reports lake data that is declared only as masked, not declared as personal, within retention, under a legal hold or pinned by a tag', async () => {
    const undeclared = await desk.loadCsv(
      'outros.livre',
      `titular,n\n${cpf},1\n39053344705,2\n`,
      '--type',
      'titular=long',
    );
    expect(undeclared.notices).toContainEqual(expect.stringContaining('masked the personal data in titular'));
    expect((await desk.loadCsv('outros.mascara', `cpf,n\n${cpf},1\n`, '--personal', 'cpf')).notices).toEqual(
      [],
    );
    await expect(desk.loadCsv('outros.erro', `cpf,n\n${cpf},1\n`, '--personal', 'cfp')).rejects.toThrow(
      'no column cfp',
    );
    const contracts = `cpf,fim\n${cpf},2001-01-01\n${cpf},2999-01-01\n`;
    await desk.loadCsv(
      'outros.contratos',
      contracts,
      '--personal',
      'cpf:delete',
      '--retain',
      'fim:30',
      '--ground',
      'Contrato',
    );
    await desk.loadCsv('outros.treino', `cpf,n\n${cpf},1\n`, '--personal', 'cpf:delete');
    const snapshotId =
      (await loadTable(pipelines.lake, 'outros.treino')).metadata['current-snapshot-id'] ?? '';
    await createTag(pipelines.lake, 'outros.treino', { tag: 'modelo-a-1', snapshotId });
    await desk.parts.store.store.put('migrate/erp/pessoas/1.copy', `1\t${dotted(cpf)}\n`);

    await desk.db.query(`INSERT INTO legal_holds VALUES ('hld_1', 'person', $1, '{}', 'P', 'x', now())`, [
      cpf,
    ]);
    const held = await desk.erase(cpf);
    expect([held.lake.erased, why(held)['lake outros.contratos']]).toEqual([[], 'a legal hold']);
    await desk.db.query('DELETE FROM legal_holds');

    const answer = await desk.erase(cpf);
    expect(answer.exitCode).toBe(1);
    expect(why(answer)).toEqual({
      'lake outros.contratos': 'its retention period ends on 2999-01-31',
      'lake outros.livre': expect.stringContaining('the CPF is in titular'),
      'lake outros.mascara': expect.stringMatching(/no declaration.*--personal COLUMN:delete/),
      'lake outros.treino': expect.stringContaining('modelo-a-1'),
      'store migrate/erp/pessoas/': expect.any(String),
    });
    expect(await desk.placesWith([cpf.slice(1), dotted(cpf)])).toEqual(listed(answer));
    expect(await pipelines.rows('outros.contratos', 'fim::VARCHAR AS fim')).toEqual([{ fim: '2999-01-01' }]);
  });

  it('lake columns with personal data appear in the LGPD record of processing activities', async () => {
    expect(await desk.run(access, 'access', 'record')).not.toContain('consorcio.consorciado');

    await desk.db.query('CREATE SCHEMA consorcio');
    const record = await desk.run(access, 'access', 'record');
    await desk.db.query('DROP SCHEMA consorcio');
    expect(record).toContain('| participantes.documento | erased |');
    expect(record).toContain('| consorcio.consorciado.documento | kept |');
    expect(record).toContain('| cpf | masked | delete | 30 days after fim | Contrato |');
  });
});

describe('a table of contracts with guarantors', () => {
  const cpf = '16899535009';
  const load = (...rows: string[]) =>
    desk.loadCsv(
      'banco.contratos',
      `contrato,cpf,fim,cpf_avalista,nome_avalista\n${rows.join('\n')}\n`,
      ...['--personal', 'cpf:delete,cpf_avalista,nome_avalista:hidden'],
      ...['--retain', 'fim:30', '--ground', 'Lei 9.613'],
    );

  beforeAll(async () => {
    await load(`C1,${cpf},2999-01-01,${osvaldo},Osvaldo Reis`, `C2,${cpf},,,`);
    await load(`C3,${cpf},2998-01-01,,`, `C4,${osvaldo},2001-01-01,${cpf},Lia Matos`);
  });

  it("the access answer has the table's ground, period and readers, and names no guarantor", async () => {
    await recordAudit(desk.db, {
      at: new Date(),
      by: 'ana',
      action: 'lake.read_personal',
      resource: 'banco.contratos',
    });
    const report = await desk.subjectReport(cpf);
    const pages = JSON.stringify(answerDocument(report, cpf, desk.parts.config));

    expect(pages).toContain('contrato: C1');
    expect(pages).not.toMatch(new RegExp(`Osvaldo|${osvaldo}|C4`));
    expect(pages).toContain('consta de outros registros da tabela banco.contratos');
    expect(pages).toContain('"Lei 9.613","No mínimo 30 dias após fim, com os registros vinculados"');
    expect(report.reads).toContainEqual(expect.objectContaining({ by: 'ana', resource: 'banco.contratos' }));
  });

  it('an erasure gives no end date while one contract is open', async () => {
    const { remaining } = (await desk.erase(cpf)).lake;

    expect(remaining.filter(({ ground }) => ground === 'retention')).toMatchObject([
      { rows: 3, until: null },
    ]);
  });
});

describe('erasure and credit decisions', () => {
  const request = async (applicationId: string, reason: string): Promise<void> => {
    const as = await desk.token('CRD01', 'models:decide');
    const { variables } = JSON.parse(await readFile(join(desk.home, 'models/giro.request.json'), 'utf8'));
    const { body } = await desk.call<{ decisionId: string }>('POST', '/v1/models/giro/decisions', {
      as,
      body: { applicationId, variables },
    });
    const review = await desk.call('POST', `/v1/decisions/${body.decisionId}/review`, {
      as,
      body: { request: reason },
    });
    expect(review.status, review.text).toBeLessThan(300);
  };

  beforeAll(async () => {
    await desk.run(modelCommands, 'model', 'new', 'giro', '--folder', join(desk.home, 'models'));
    await desk.run(modelCommands, 'model', 'train', 'giro');
    await desk.run(modelCommands, 'model', 'promote', 'giro', '1', '--reason', 'Primeira versão');
  });

  it('erasure keeps a credit decision, and lists every location where it contains the CPF', async () => {
    const cpf = '52998224725';
    await request(`p-${cpf}`, `Sou o titular do CPF ${dotted(cpf)}`);
    await exportNow(desk);
    const answer = await desk.erase(cpf);
    expect(answer).toMatchObject({ exitCode: 0, toDo: [] });
    expect(listed(answer)).toContain('lake gold.decisoes_credito');
    expect(await desk.placesWith([cpf, dotted(cpf)])).toEqual(listed(answer));
  });

  it('erasure reports the review request of a credit decision whose text mentions the person by name but not by CPF', async () => {
    await desk.apply({ people: [{ cpf: gaspar, name: 'Gaspar Fiador' }] });
    await request('p-2', 'Pedido de Gaspar Fiador, por telefone');
    expect(listed(await desk.erase(gaspar, '--dry-run'))).toContain('database revisoes_decisao.pedido');
  });
});
