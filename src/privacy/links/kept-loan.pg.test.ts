// @module-tag slow

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type CodedBank, openCodedBank, regina, zilda } from '../../../test/erasure/coded-bank.ts';
import { type BiDatabase, openBiDatabase } from '../../../test/services/servers/bi-database.ts';
import { parseConfig } from '../../platform/config.ts';
import { receiptDocument } from '../receipt/document.ts';
import type { Receipt } from '../receipt/receipts.ts';

const byCode = (column: string, via: string, more: object = {}) => ({
  [column]: { shown: 'clear', erase: 'delete', via: `core.${via}`, ...more },
});
const byCpf = { cpf: { erase: 'delete' } };
const retain = { from: 'fim', days: 1825, linked: true };

/** Every row of Zilda's has a Z. Her loan ZL1 is open, and ZL2, on another account, ended long ago. */
const tables: Record<string, { personal: object; lines: string[] }> = {
  clientes: {
    personal: { ...byCpf, nome: 'hidden' },
    lines: ['cliente,cpf,nome', `ZC,${zilda},Zilda`, `RC,${regina},Regina`],
  },
  contas: { personal: byCode('cliente', 'clientes'), lines: ['conta,cliente', 'ZA1,ZC', 'ZA2,ZC', 'RA,RC'] },
  contratos: {
    personal: byCode('conta', 'contas', { retain }),
    lines: ['contrato,conta,fim', 'ZL1,ZA1,', 'ZL2,ZA2,2001-01-01', 'RL,RA,'],
  },
  parcelas: {
    personal: byCode('contrato', 'contratos'),
    lines: ['parcela,contrato', 'ZP1,ZL1', 'ZP2,ZL2', 'RP,RL'],
  },
  pagamentos: {
    personal: byCode('parcela', 'parcelas'),
    lines: ['parcela,valor', 'ZP1,100', 'ZP2,7', 'RP,5'],
  },
  cartoes: { personal: byCode('conta', 'contas'), lines: ['cartao,conta', 'ZK,ZA1', 'RK,RA'] },
  compras: { personal: byCode('cartao', 'cartoes'), lines: ['cartao,valor', 'ZK,1', 'RK,2'] },
  campanhas: { personal: byCode('cliente', 'clientes'), lines: ['cliente,tema', 'ZC,natal', 'RC,natal'] },
  contatos: {
    personal: { ...byCpf, apelido: 'hidden' },
    lines: ['cpf,apelido', `${zilda},Zi`, `${regina},Re`],
  },
  visitas: { personal: byCpf, lines: ['cpf,pagina', `${zilda},Z`, `${regina},R`] },
};
const models = {
  apelidos: 'SELECT upper(apelido) AS apelido FROM core.contatos',
  carteira: '-- readers: lake\nSELECT contrato, conta FROM core.contratos',
  mala: 'SELECT nome FROM core.clientes',
  etiquetas: 'SELECT nome FROM gold.mala',
  ofertas: 'SELECT cpf, nome FROM core.clientes',
  outros: "SELECT cpf, nome FROM core.clientes WHERE cliente = 'RC'",
  total: 'SELECT count(*) AS n FROM core.clientes',
};

let bank: CodedBank;
let bi: BiDatabase;

const loadFullFiles = async (): Promise<void> => {
  for (const [name, { lines }] of Object.entries(tables)) await bank.load(`core.${name}`, lines, '--replace');
};

const herRows = (): Promise<string[]> => {
  const names = [...Object.keys(tables).map((name) => `core.${name}`), 'gold.apelidos', 'gold.carteira'];
  const rows = names.map((name) => `SELECT concat_ws(' ', '${name}', *COLUMNS(*)) AS line FROM ${name}`);
  return bank.lines(`FROM (${rows.join(' UNION ALL ')}) WHERE contains(line, 'Z')`);
};

const receipt = (): Promise<Receipt> => bank.lastro<Receipt>('report', 'erasure', 'L1');

const receiptText = async (): Promise<string> =>
  JSON.stringify(receiptDocument(await receipt(), zilda, parseConfig(bank.env)));

const placesUnder = (output: string, heading: string): string[] => {
  const section = new RegExp(`^${heading}:\n((?:  .*\n)*)`, 'm').exec(output)?.[1] ?? '';
  return [...section.matchAll(/^ {2}(?:core\.)?(.*?):/gm)].map(([, place = '']) => place).sort();
};

beforeAll(async () => {
  bank = await openCodedBank();
  bi = await openBiDatabase(bank.snapshots.url(), ['painel']);

  await mkdir(join(bank.folder, 'transforms/gold'), { recursive: true });
  for (const [name, sql] of Object.entries(models)) await bank.file(`transforms/gold/${name}.sql`, sql);
  const entries = Object.entries(tables).map(([name, { personal }]) => [
    `core.${name}`,
    { about: name, personal },
  ]);
  const policies = { purposes: {}, tables: { '*': { about: '' }, ...Object.fromEntries(entries) } };
  Object.assign(bank.env, {
    LAKE_POLICIES: await bank.file('policies.json', JSON.stringify(policies)),
    LASTRO_TRANSFORMS: join(bank.folder, 'transforms'),
    LASTRO_CONNECTIONS: JSON.stringify({ databases: { bi: bi.connection } }),
  });

  await loadFullFiles();
  await bank.lastro('transform', 'run');
  await bank.lastro('publish', 'set', 'painel', '--to', 'bi', '--area', 'CRD01', 'gold.carteira');
  await bank.lastro('publish', 'refresh', 'painel');
});
afterAll(async () => {
  await bi.close();
  await bank.close();
});

describe('a borrower whose loan has a linked period, day by day', () => {
  it('the record of processing shows the path, the action and the periods', async () => {
    const english = (await bank.attempt('access', 'record')).stdout;
    const portuguese = (await bank.attempt('access', 'record', '--language', 'pt')).stdout;

    expect(english).toMatch(/## Tables with no declared personal data\n[^#]*- gold.total/);
    expect(portuguese).toMatch(/## Tabelas sem dados pessoais declarados\n[^#]*gold.total/);

    expect(english).toMatch(/## gold.mala\n[^#]*It is derived from core.clientes/);
    expect(portuguese).toMatch(/gold.mala .* Derivada de core.clientes \| Derivada de core.clientes/);

    const path = 'core.contas.cliente > core.clientes.cpf';
    expect(english).toContain(
      `| core.contratos | conta > ${path} | delete | 1,825 days after fim, with its linked rows |`,
    );
    expect(english).toContain(`| core.cartoes | conta > ${path} | delete | – |`);
    expect(portuguese).toContain(
      '| core.clientes | cpf | Exclui o registro | No mínimo o prazo dos registros vinculados em core.contratos |',
    );
  });

  it('the access answer names a model that has her name but no key', async () => {
    const { stdout } = await bank.attempt('report', 'subject', zilda, '--purpose', 'Pedido do titular 1');

    expect(JSON.parse(stdout).lake).toContainEqual(
      expect.objectContaining({ table: 'gold.mala', isIndirect: true }),
    );
  });

  it('the erasure lists each table at most once under each heading', async () => {
    const { stdout, exitCode } = await bank.attempt('erase', zilda, '--reference', 'L1', '--block');
    expect(placesUnder(stdout, 'erased').join()).toBe(
      'campanhas,cartoes,compras,contas,contatos,contratos,pagamentos,parcelas,visitas',
    );
    expect(placesUnder(stdout, 'kept').join()).toBe(
      'clientes,contas,contratos,gold.carteira,gold.etiquetas,gold.mala,gold.ofertas,pagamentos,parcelas,publication painel',
    );
    expect(placesUnder(stdout, 'to do')).toEqual(['gold.apelidos', 'gold.carteira', 'publication painel']);
    expect(stdout).toContain('core.contratos: 1 row, its retention period has not begun');
    expect(stdout).toContain('gold.ofertas: 1 row, derived from the kept rows of core.clientes, whose');
    expect(stdout).toContain('gold.etiquetas: derived from the kept rows of core.clientes, whose');
    expect(stdout.match(/^check:.*/gm)).toEqual([
      expect.stringContaining('core.contratos does not keep the rows of core.campanhas, core.cartoes, which'),
      expect.stringMatching(/gold.ofertas.*Keeping a person out of a model/),
    ]);
    expect(stdout).not.toContain('run_');
    expect(exitCode).toBe(1);
  });

  it('builds complete the receipt, and one that was signed before still verifies', async () => {
    await bank.lastro('report', 'erasure', 'L1', '--out', join(bank.folder, 'antes.pdf'));
    expect(await receiptText()).toContain('Pendente');

    await bank.lastro('transform', 'run');

    expect(await receiptText()).not.toContain('Pendente');
    expect((await receipt()).kept.filter(({ id }) => id?.startsWith('gold.'))).toMatchObject([
      { id: 'gold.carteira', ground: 'retention' },
      { id: 'gold.mala', ground: 'retention' },
      { id: 'gold.etiquetas', ground: 'retention' },
      { id: 'gold.ofertas', ground: 'retention' },
    ]);
    expect(await receiptText()).toContain(
      'gold.ofertas da base analítica","Dados derivados dos registros mantidos em: clientes',
    );
    expect(await bank.attempt('quorum', 'verify', join(bank.folder, 'antes.pdf'))).toMatchObject({
      exitCode: 0,
    });
  });

  it("after the next day's full files, SQL says who owes the loan and what was paid, despite the block", async () => {
    tables['clientes'].lines[1] = `ZC,${zilda},Zilda Reis`;
    tables['pagamentos'].lines.push('ZP1,50', 'ZP2,9');
    tables['campanhas'].lines.push('ZC,carnaval');
    await loadFullFiles();

    expect(
      await bank.lines(`SELECT nome, contrato, sum(valor) FROM core.clientes JOIN core.contas USING (cliente)
        JOIN core.contratos USING (conta) JOIN core.parcelas USING (contrato) JOIN core.pagamentos USING (parcela)
        GROUP BY ALL`),
    ).toEqual(['Regina,RL,5.00', 'Zilda Reis,ZL1,150.00']);
    expect(await herRows()).toEqual([
      `core.clientes ZC ${zilda} Zilda Reis`,
      'core.contas ZA1 ZC',
      'core.contratos ZL1 ZA1',
      'core.pagamentos ZP1 100.00',
      'core.pagamentos ZP1 50.00',
      'core.parcelas ZP1 ZL1',
      'gold.carteira ZL1 ZA1',
    ]);
  });

  it('a model that joins a table from which she was erased loses her, and leaves the receipt', async () => {
    await bank.file(
      'transforms/gold/ofertas.sql',
      `${models.ofertas} SEMI JOIN core.campanhas USING (cliente)`,
    );
    await bank.lastro('transform', 'run');
    await bank.erase(zilda);

    expect(await bank.lines('SELECT nome FROM gold.ofertas')).toEqual(['Regina']);
    expect(await receiptText()).not.toContain('gold.ofertas');
  });

  it('once the period has ended, a second erasure leaves nothing of hers', async () => {
    await bank.load('core.contratos', ['contrato,conta,fim', 'ZL1,ZA1,2002-02-02', 'RL,RA,'], '--replace');

    expect(await bank.erase(zilda)).toMatchObject({
      needsAction: true,
      toDo: [{ place: 'gold.mala' }, { place: 'gold.etiquetas' }, { place: 'publication painel' }],
    });
    await bank.lastro('transform', 'run');
    await bank.lastro('publish', 'refresh', 'painel');

    expect(await herRows()).toEqual([]);
    expect((await bi.reader.query('SELECT contrato FROM painel.gold_carteira')).rows).toEqual([
      { contrato: 'RL' },
    ]);
    expect(await receipt()).toMatchObject({ isComplete: true, kept: [] });
  });
});
