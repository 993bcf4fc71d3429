// @module-tag slow
// @module-tag extended

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type CodedBank, openCodedBank, regina, zilda } from '../../test/erasure/coded-bank.ts';
import { parseConfig } from '../platform/config.ts';
import { openCommandSigner } from '../signed-pdf/signed-pdf.ts';
import { answerDocument } from './access/document.ts';
import { signedPdf } from './documents.ts';
import { receiptDocument } from './receipt/document.ts';

let bank: CodedBank;
beforeEach(async () => {
  bank = await openCodedBank();
});
afterEach(() => bank.close());

const [her, other] = [
  { cpf: zilda, nome: 'Zilda' },
  { cpf: regina, nome: 'Regina' },
];
const events = [
  { id: 1, cliente: her, valor: 50, favorecido: other },
  { id: 2, cliente: other, valor: 75, favorecido: her },
];

const declare = (payee: object) =>
  bank.setPolicy('app.eventos', {
    document: { parties: { 'cliente.cpf': { erase: 'delete' }, 'favorecido.cpf': payee } },
  });
const stored = async (): Promise<unknown[]> =>
  (await bank.lines('SELECT DISTINCT document FROM app.eventos')).map((text) => JSON.parse(text));

it('the answer blanks only the other party, and each erasure treats its own party, also when the events arrive again', async () => {
  await declare({ erase: 'anonymise' });
  await bank.consolidate(events);

  const answer = await bank.answer(zilda);
  expect(JSON.stringify(answer)).not.toMatch(new RegExp(`Regina|${regina}`));
  expect(JSON.stringify(answerDocument(answer, zilda, parseConfig(bank.env)))).toContain(
    'cliente.nome: Zilda, valor: 50, favorecido: (omitido: outra pessoa)',
  );

  expect(await bank.erase(zilda)).toMatchObject({ exitCode: 0 });
  await bank.consolidate(events);
  expect(await stored()).toEqual([{ id: 2, cliente: other, valor: 75 }]);

  await bank.erase(regina);
  await bank.consolidate(events);
  expect(await stored()).toEqual([]);
});

it('a row that is kept on a ground completes the receipt, which `quorum verify` verifies', async () => {
  const ground = 'Registro de operações (Lei 9.613/1998, art. 10)';
  await declare({ ground });
  await bank.consolidate(events);

  expect(await bank.erase(zilda)).toMatchObject({ exitCode: 0, remaining: [] });
  expect(await stored()).toEqual([events[1]]);
  expect(await bank.lastro('report', 'erasure', 'L1')).toMatchObject({
    isComplete: true,
    keptOnGrounds: [{ rows: 1, ground }],
  });

  const path = join(bank.folder, 'recibo.pdf');
  const verify = async (): Promise<string> => (await bank.attempt('quorum', 'verify', path)).stdout;
  await bank.lastro('report', 'erasure', 'L1', '--out', path);
  expect(await verify()).toMatch(/^VERIFIED: receipt of an erasure, L1/);

  await writeFile(path, (await readFile(path, 'latin1')).replace('pt-BR', 'pt-PT'), 'latin1');
  expect(await verify()).toMatch(/^NOT AUTHENTIC/);

  const config = parseConfig(bank.env);
  const withoutManifest = {
    signer: await openCommandSigner(config),
    keys: undefined,
    bank: 'Banco',
    at: new Date(),
  };
  await writeFile(
    path,
    await signedPdf(
      withoutManifest,
      receiptDocument(await bank.lastro('report', 'erasure', 'L1'), undefined, config),
    ),
  );
  expect(await verify()).toMatch(/^NOT VERIFIED: this receipt of an erasure is unchanged/);
});

it('anonymising replaces her name and CPF in texts, also in new and repeated events whose party has no name', async () => {
  await bank.load('core.clientes', ['cpf,nome', `${zilda},Zilda Sá`], '--personal', 'cpf:delete,nome:hidden');
  await declare({ erase: 'anonymise' });
  const pix = (id: number) => ({
    id,
    cliente: other,
    favorecido: { cpf: zilda },
    texto: `Para ZILDA SA ${zilda}`,
  });
  await bank.consolidate([pix(1)]);

  expect(await bank.erase(zilda, '--block')).toMatchObject({ exitCode: 0 });
  await bank.consolidate([pix(1), pix(2)]);
  expect(await stored()).toEqual(
    [1, 2].map((id) => ({ id, cliente: other, texto: 'Para Pessoa apagada 00000000001' })),
  );

  await bank.erase(zilda);
  expect(await bank.lastro('report', 'erasure', 'L1')).toMatchObject({
    erasedByTable: { 'app.eventos': 1, 'core.clientes': 1 },
    descriptions: { 'app.eventos': 'Transferências Pix' },
    blockedAt: expect.any(String),
  });

  await bank.erase(regina);
  await bank.consolidate([pix(1)]);
  expect(await stored()).toEqual([]);
});
