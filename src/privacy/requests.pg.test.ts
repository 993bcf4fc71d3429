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
    expect(await desk.lastro('hold', 'CCB-770', '--kind', 'order', '--reason', 'Processo 2')).toMatch(
      /matches nothing.*It is a contract number/,
    );
    await desk.lastro('hold', 'CCB-9', '--kind', 'contract', '--reason', 'Processo 3');
    await desk.lastro('hold', cnpjNumber(59), '--reason', 'Processo 4');
    await desk.lastro('hold', 'CCB-770', '--reason', 'Processo 2');

    expect(JSON.parse(await desk.lastro('hold', '--json')).holds).toMatchObject([
      { kind: 'order', matchesNothing: true },
      { kind: 'contract', matchesNothing: true },
      { kind: 'company', matchesNothing: true },
      { kind: 'contract', subject: 'CCB-770', matchesNothing: false },
    ]);
    expect((await desk.lastro('hold')).match(/matches no/g)).toHaveLength(3);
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

it('--require-retention stops an erasure in an area without a period, which otherwise warns', async () => {
  const cpf = cpfNumber(53);
  await archive('dyn-4', cpf, 'CCB-4');
  await desk.loadCsv('crm.visitas', `cpf\n${cpf}\n`, '--personal', 'cpf:delete');
  const before = await desk.placesWith([cpf]);

  const erase = ['erase', cpf, '--reference', 'LGPD-53'];
  await expect(desk.attempt([...erase, '--require-retention'])).rejects.toThrow(
    /nothing was changed.*area CRD01 has no retention period/s,
  );
  expect(await desk.placesWith([cpf])).toEqual(before);
  await expect(desk.lastro('suppression', 'LGPD-53')).rejects.toThrow('no erasure matches');

  expect((await desk.attempt(erase)).stdout).toContain('area CRD01 has no retention period');
});

it('an erasure names the tables keyed by CPF, and a person who is stored again raises an alert and appears in the receipt', async () => {
  const cpf = cpfNumber(54);
  const load = (day: number) =>
    desk.loadCsv('crm.clientes', `cpf,extraido\n${cpf},${day}\n`, '--key', 'cpf', '--personal', 'cpf:delete');
  const erase = (...flags: string[]) => desk.lastro('erase', cpf, '--reference', 'LGPD-54', ...flags);
  const metrics = new Registry();
  watchStoredAgain({ db: desk.db, metrics, log: desk.parts.log });
  const fires = async (): Promise<boolean> => (await metrics.metrics()).includes('{reference="LGPD-54"} 1');

  await load(1);
  expect(await erase('--dry-run')).toMatch(/the key of crm.clientes has the CPF.*add --block/);
  expect(await erase()).toMatch(/the key of crm.clientes has the CPF.*with --block/);
  expect(await fires()).toBe(false);

  await load(2);
  expect(await fires()).toBe(true);
  expect(await receiptText('LGPD-54')).toContain('gravados de novo: tabela crm.clientes');

  expect(await erase('--block')).not.toContain('the key of');
  await load(3);
  expect(await fires()).toBe(false);
  expect(await receiptText('LGPD-54')).not.toContain('gravados de novo');

  await desk.lastro('suppression', 'LGPD-54', '--unblock');
  await load(4);
  expect(await fires()).toBe(false);
});

describe('an access answer', () => {
  const cpf = cpfNumber(55);
  const subject = ['report', 'subject', cpf, '--purpose', 'Pedido do titular'];

  it('lists what the officer must add or declare', async () => {
    await desk.loadCsv('credito.propostas', `cpf,renda\n${cpf},4200\n`);
    const { stderr, exitCode } = await desk.attempt(subject);

    expect(exitCode).toBe(0);
    expect(stderr).toMatch(
      /^to do: credito.propostas: the answer lacks the values of 1 row.*--personal cpf:delete/m,
    );
    expect(stderr).toMatch(/^to do: credito.propostas: .*Base legal/m);
    expect(stderr).toMatch(/^to do: BANK_NAME/m);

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
