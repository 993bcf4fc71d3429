// @module-tag slow
import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Registry } from 'prom-client';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { order } from '../../test/archive/test-archive.ts';
import { type ErasureDesk, openErasureDesk } from '../../test/erasure/erasure-desk.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import { parseConfig } from '../platform/config.ts';
import { watchStoredAgain } from '../platform/privacy/stored-again.ts';
import { answerDocument } from './access/document.ts';
import { receiptDocument } from './receipt/document.ts';

let desk: ErasureDesk;
beforeAll(async () => {
  desk = await openErasureDesk();
});
afterAll(() => desk.close());

const archive = async (id: string, cpf: string, contractId: string): Promise<void> => {
  await desk.dynamo.load([
    order(id, { cliente_requisitante_id: { S: cpf }, contrato_id: { S: contractId } }),
  ]);
  await desk.lastro('archive', 'run');
};

const receiptText = async (reference: string): Promise<string> => {
  const receipt = JSON.parse(await desk.lastro('report', 'erasure', reference));
  return JSON.stringify(receiptDocument(receipt, undefined, parseConfig({})));
};

describe('a legal hold by contract number', () => {
  const [cpf, cnpj] = [cpfNumber(51), cnpjNumber(51)];

  it("holds the contract's orders in the desk and the archive, even later ones, until it is released", async () => {
    const people = [{ cpf, name: 'Ivo Brandão', role: 'diretor' }];
    await desk.apply({
      companies: [{ cnpj, name: 'Serraria', people, rules: [{ power: '*', signers: [{ diretor: 1 }] }] }],
    });
    const { orderKey } = await desk.orderFor(cnpj, { contractId: 'CCB-77' });
    const other = await desk.orderFor(cnpj, { contractId: 'CCB-770' });
    await archive('dyn-1', cpf, 'CCB-77');

    expect(await desk.lastro('hold', 'CCB-77', '--reason', 'Processo 1')).toContain(
      'holds 2 orders: 1 in the desk, 1 in the archive',
    );
    await archive('dyn-2', cpf, 'CCB-77');

    const holdsOn = async (key: string, as?: string) =>
      desk.call('GET', `/v1/orders/${key}/legal-holds`, { as: as ?? (await desk.own()) });
    expect((await holdsOn(orderKey)).body).toMatchObject({ items: [{ kind: 'contract' }] });
    expect((await holdsOn(other.orderKey)).body).toEqual({ items: [] });
    expect((await holdsOn(orderKey, await desk.token('CRD01', 'orders:read'))).status).toBe(404);

    const { holds } = JSON.parse(await desk.lastro('erase', cpf, '--reference', 'LGPD-51', '--json'));
    expect(holds[0].kept).toEqual(
      expect.arrayContaining([
        { place: 'desk', id: orderKey },
        { place: 'archive', id: 'dyn-1' },
        { place: 'archive', id: 'dyn-2' },
      ]),
    );
    expect(await receiptText('LGPD-51')).toMatch(
      /"Ordem de assinatura do contrato CCB-77","[^"]*","Fim da guarda legal, e no mínimo até \d\d\/\d\d\/\d{4}"/,
    );

    expect(await desk.lastro('hold', 'CCB-77', '--release')).toMatch(
      /lifted .* contract CCB-77.*--reference LGPD-51/s,
    );
    expect((await holdsOn(orderKey)).body).toEqual({ items: [] });
  });

  it('says which holds match nothing, also in the list', async () => {
    await expect(desk.lastro('hold', 'CCB-770', '--kind', 'order', '--reason', 'Processo 2')).rejects.toThrow(
      'contract number',
    );
    await desk.lastro('hold', 'PED-9', '--kind', 'order', '--reason', 'Processo 2');
    await desk.lastro('hold', 'CCB-9', '--kind', 'contract', '--reason', 'Processo 3');
    await desk.lastro('hold', cnpjNumber(59), '--reason', 'Processo 4');
    await desk.lastro('hold', 'CCB-770', '--reason', 'Processo 2');

    expect(JSON.parse(await desk.lastro('hold', '--json')).holds).toMatchObject([
      { kind: 'order', matchesNothing: true },
      { kind: 'contract', matchesNothing: true },
      { kind: 'company', matchesNothing: false },
      { kind: 'contract', subject: 'CCB-770', matchesNothing: false },
    ]);
    expect((await desk.lastro('hold')).match(/matches no/g)).toHaveLength(2);
  });

  it('lists the holds although the object store cannot be opened', async () => {
    await desk.lastro('hold', 'CCB-10', '--kind', 'contract', '--reason', 'Processo 5');

    const { stdout, stderr } = await desk.attempt(['hold'], { OBJECT_STORE: `${import.meta.url}/store` });

    expect(stdout).toContain('contract CCB-10');
    expect(stderr).toContain('what the holds match is not shown');
  });

  it('keeps the meaning of a CPF that is also a contract number', async () => {
    await archive('dyn-3', cpf, cpfNumber(52));
    expect(await desk.lastro('hold', cpfNumber(52), '--reason', 'Processo 5')).toContain('person ***');
  });
});

it('a table keyed by CPF keeps her out, and a record that is stored again raises an alert and appears in the receipt', async () => {
  const cpf = cpfNumber(54);
  const load = async (table: string, key: string, n: number): Promise<string> => {
    const flags = ['--key', key, '--personal', 'cpf:delete'];
    return (await desk.loadCsv(table, `cpf,n\n${cpf},${n}\n`, ...flags)).notices.join();
  };
  const erase = (...flags: string[]) => desk.lastro('erase', cpf, '--reference', 'LGPD-54', ...flags);
  const metrics = new Registry();
  watchStoredAgain({ db: desk.db, metrics, log: desk.parts.log });
  const fires = async (): Promise<boolean> => (await metrics.metrics()).includes('{reference="LGPD-54"} 1');

  await load('crm.clientes', 'cpf', 1);
  await load('crm.contratos', 'n', 1);
  await erase();
  expect(await load('crm.clientes', 'cpf', 2)).toContain('1 record left out');
  expect(await fires()).toBe(false);

  await load('crm.contratos', 'n', 2);
  expect(await fires()).toBe(true);
  expect(await receiptText('LGPD-54')).toContain('gravados de novo: tabela crm.contratos');

  await erase('--block');
  await load('crm.contratos', 'n', 3);
  expect(await fires()).toBe(false);
  expect(await receiptText('LGPD-54')).not.toContain('gravados de novo');

  await desk.lastro('suppression', 'LGPD-54', '--unblock');
  expect(await load('crm.clientes', 'cpf', 4)).toContain('accepted as new');
  expect(await fires()).toBe(false);
});

describe('an access answer', () => {
  const cpf = cpfNumber(55);
  const subject = ['report', 'subject', cpf, '--purpose', 'Pedido do titular'];

  it('lists what the officer must add or declare', async () => {
    await desk.loadCsv('credito.propostas', `cpf,renda\n${cpf},4200\n`);
    const { stderr, exitCode } = await desk.attempt(subject);

    expect(exitCode).toBe(1);
    expect(stderr).toMatch(
      /^to do: credito.propostas: the answer lacks the values of 1 row.*--personal cpf:delete/m,
    );
    expect(stderr).toMatch(/^check: credito.propostas: .*Base legal/m);
    expect(stderr).toMatch(/^check: BANK_NAME/m);

    const stranger = subject.with(2, cpfNumber(56));
    expect((await desk.attempt(stranger, { BANK_NAME: 'Banco Araçá' })).stderr).toBe('');
  });

  it("says in the customer's words which paper gave her a post, and what a stored file is", async () => {
    const [her, company] = [cpfNumber(57), cnpjNumber(57)];
    const record = {
      cnpj: company,
      name: 'Olaria',
      people: [{ cpf: her, name: 'Nair Couto', role: 'diretor', instrument: 'ata' }],
      rules: [{ power: '*', allow: [{ diretor: 1 }] }],
    };
    await desk.apply({ companies: [{ ...record, instruments: [{ id: 'ata', kind: 'ata' }] }] });

    const report = await desk.subjectReport(her);
    const documents = [{ sha256: '0'.repeat(64), uploadedAt: '2027-01-04T12:00:00Z' }];
    const withFile = { ...report, mandates: { ...report.mandates, documents } } as typeof report;
    const text = JSON.stringify(answerDocument(withFile, her, parseConfig({})));

    expect(text).toContain('diretor, conforme ata');
    expect(text).toContain(
      'Documento que trata de você, como uma procuração ou certidão, recebido em 04/01/2027',
    );
  });

  it('reads the archive in a copy of the home', async () => {
    await archive('dyn-5', cpf, 'CCB-5');
    await using copy = await mkdtempDisposable(join(tmpdir(), 'lastro-copy-'));
    await cp(desk.home, copy.path, {
      recursive: true,
      filter: (path) => !path.startsWith(join(desk.home, 'tmp')),
    });

    const { stdout } = await desk.attempt(subject, { LASTRO_HOME: copy.path });
    expect(JSON.parse(stdout).archive.orders).toMatchObject([{ ordem_id: 'dyn-5' }]);
  });

  it("and an erasure say which incomplete DynamoDB items may be the person's", async () => {
    const { data_criacao: _, ...undated } = order('draft-own', { cliente_requisitante_id: { S: cpf } });
    const another = { ...undated, ordem_id: { S: 'draft-other' }, cliente_requisitante_id: { S: 'bia' } };
    await desk.dynamo.load([{ ordem_id: { S: 'SEQUENCIA' } }, undated, another]);
    const env = { REPORT_CURRENT_ORDERS: 'dynamodb' };

    expect((await desk.attempt(subject, env)).stderr).toContain(
      "2 incomplete items may be the person's (SEQUENCIA, draft-own)",
    );

    const { stdout } = await desk.attempt(['erase', cpf, '--dry-run'], env);
    expect(stdout).toContain('unarchived orders name the person (draft-own)');
    expect(stdout).toContain("1 incomplete item may be the person's (SEQUENCIA)");
  });
});
