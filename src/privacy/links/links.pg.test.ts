// @module-tag slow
// @module-tag extended

import { afterEach, beforeEach, expect, it } from 'vitest';
import {
  type CodedBank,
  declarations,
  fullFiles,
  openCodedBank,
  regina,
  zilda,
} from '../../../test/erasure/coded-bank.ts';
import { declaredPersonal, loadTable } from '../../lake/lake.ts';
import { erasureText } from '../erasure-text.ts';

let bank: CodedBank;
beforeEach(async () => {
  bank = await openCodedBank();
});
afterEach(() => bank.close());

const long = { tags: ['long'] };

it('refuses a link to a missing table or column, a cycle, and codes of different types', async () => {
  await bank.loadDeclared('clientes', 'contratos');
  const refusal = async (table: string, lines: string[], personal: string) =>
    (
      await bank.attempt(
        'load',
        await bank.file('x.csv', lines.join('\n')),
        '--table',
        table,
        '--force',
        '--personal',
        personal,
      )
    ).error;
  const cards = ['titular,n', 'C7,1'];

  expect(await refusal('core.cartoes', cards, 'titular:delete:via=core.pessoas')).toContain(
    'there is no table core.pessoas',
  );
  expect(await refusal('core.cartoes', cards, 'titular:delete:via=core.clientes')).toContain(
    'core.clientes has no column titular',
  );
  expect(await refusal('core.cartoes', cards, 'titular:delete:via=core.clientes.cod_cliente')).toContain(
    'different types',
  );
  expect(await refusal('core.clientes', fullFiles.clientes, 'cod_cliente:via=core.contratos')).toContain(
    'cycle, core.clientes → core.contratos → core.clientes',
  );

  await bank.setPolicy('core.contratos', { cod_cliente: { erase: 'delete', via: 'core.clientes' } });
  await expect(bank.erase(zilda)).rejects.toThrow('a column with "via" needs "shown"');

  await bank.setPolicy('core.contratos', {
    contrato: { shown: 'clear', erase: 'delete', via: 'core.antigos' },
  });
  await expect(bank.erase(zilda)).rejects.toThrow('there is no table core.antigos');
  expect(await bank.lines('SELECT nome FROM core.clientes')).toContain('Zilda');
});

it('a link masks no code, removes no mask, keeps a CPF masked, and forbids a rollback until it is removed', async () => {
  await bank.load('core.pessoas', ['cod,titular', `A,${zilda}`], '--personal', 'titular:delete');
  const rows = ['a,b,titular', `A,A,${zilda}`];
  await bank.load('core.t', rows, '--personal', 'b');
  await bank.load(
    'core.t',
    rows,
    '--personal',
    'a:via=core.pessoas.cod,b:via=core.pessoas.cod,titular:via=core.pessoas',
  );

  const { metadata } = await bank.withLake((lake) => loadTable(lake, 'core.t'));
  expect(
    declaredPersonal(metadata.properties)
      .map(([name, { shown }]) => `${name} ${shown}`)
      .sort(),
  ).toEqual(['a clear', 'b masked', 'titular masked']);
});

it('names what it could not search, and finds her by links that are declared after her erasure', async () => {
  await bank.loadDeclared('clientes');
  expect(await bank.reload('contratos')).toContain('add --personal cod_cliente:delete:via=core.clientes');
  await bank.reload('pagamentos', [], '--personal', 'contrato:clear:delete');
  await bank.load('core.totais', ['dia,total', '1,770077']);

  const first = await bank.erase(zilda);
  expect(first).toMatchObject({
    exitCode: 1,
    toDo: [
      { place: 'core.contratos', text: expect.stringMatching(/^2 rows with one of.*via=core.clientes/) },
    ],
  });
  expect(erasureText(first).match(/^not searched: .*/gm)).toEqual([
    expect.stringContaining('core.pagamentos (4 rows): no CPF'),
  ]);
  expect(first.lake.unlinked).toContain('core.totais');

  await bank.reload('contratos', [], ...declarations.contratos);
  await bank.reload('pagamentos', [], ...declarations.pagamentos);
  expect((await bank.erase(zilda)).lake.unsearched).toMatchObject([
    { table: 'core.pagamentos', rows: 1 },
    { table: 'core.totais' },
  ]);
  expect(await bank.payments()).toBe('3,4');
});

it('a hold that precedes the links keeps her linked rows, even after her customer row has left', async () => {
  await bank.loadDeclared('clientes');
  await bank.lastro('hold', zilda, '--reason', 'Processo 1');
  await bank.load(
    'core.clientes',
    fullFiles.clientes.filter((line) => !line.includes(zilda)),
    '--replace',
  );
  await bank.lastro('table', 'expire', 'core.clientes', '--older-than', '2999-01-01');
  await bank.loadDeclared('contratos', 'pagamentos');

  expect(await bank.load('core.pagamentos', ['id,contrato,nota', '9,R1,x'], '--replace')).toContain(
    'keeps 2 removed rows',
  );
  expect(await bank.erase(zilda)).toMatchObject({ exitCode: 0, lake: { erased: [] } });

  await bank.lastro('hold', zilda, '--release');
  expect(await bank.erase(zilda)).toMatchObject({ exitCode: 0 });
  await bank.reload('pagamentos');
  expect(await bank.payments()).toBe('3,4');
});

it('a block keeps out her new codes and their rows, but not retained rows or mentions; unblocked, only erased rows stay out', async () => {
  await bank.loadDeclared();
  await bank.erase(zilda, '--block');
  const deliver = async (): Promise<string[]> => [
    await bank.reload('clientes', [`5,${zilda},Zilda`, `6,${regina},mãe de ${zilda}`]),
    await bank.reload(
      'contratos',
      ['N1,5,1,2001-01-01', 'N2,5,1,2999-01-01'],
      ...declarations.contratos,
      '--retain',
      'fim:30:unlinked',
    ),
    await bank.reload('pagamentos', ['5,N1,nova']),
  ];

  for (const notices of await deliver())
    expect(notices).toContain('1 record left out, as the person is blocked (L1)');
  expect(await bank.lines('SELECT cod_cliente FROM core.clientes')).toEqual(['2', '6']);
  expect(await bank.lines('SELECT contrato FROM core.contratos')).toEqual(['N2', 'R1']);
  expect(await bank.payments()).toBe('3,4');

  await bank.lastro('suppression', 'L1', '--unblock');
  for (const notices of await deliver())
    expect(notices).toMatch(/accepted as new, as the person was unblocked \(L1\)$/m);
  expect(await bank.payments()).toBe('3,4,5');
  expect(await bank.reload('pagamentos', ['6,ZIL1,nova'])).toContain(
    '1 record with a code from before the erasure',
  );
});

it('says when a blocked person gets a new code, and when a link is replaced', async () => {
  await bank.loadDeclared();
  await bank.erase(zilda, '--block');

  const deliver = () => bank.reload('contratos', ['N1,770077,1,2001-01-01']);
  expect(await deliver()).toContain('core.contratos.contrato: a blocked person (L1) has a new code');
  expect(await deliver()).not.toContain('new code');

  expect(await bank.reload('pagamentos', [], '--personal', 'contrato:via=core.clientes.nome')).toContain(
    'replaced the link from contrato to core.contratos',
  );
});

it('proposes no link to another column of a table whose key is a link', async () => {
  await bank.loadDeclared('clientes');
  const flags = ['--key', 'cod_cliente', '--personal', 'cod_cliente:delete:via=core.clientes'];
  await bank.load('core.perfis', ['cod_cliente,regiao_id', '770077,1'], ...flags);

  expect(await bank.load('core.regioes', ['regiao_id,nome', '1,Sul'])).not.toContain('via=');
});

it('a linked row about two people must say whose each name is; her answer and her erasure then take only hers', async () => {
  await bank.loadDeclared('clientes');
  const rows = ['id,de,para,nome_de,nome_para,valor', '1,770077,2,Zilda,Regina,99'];
  const party = 'anonymise:via=core.clientes.cod_cliente';
  const load = (personal: string) => bank.load('core.teds', rows, '--key', 'id', '--personal', personal);

  const withoutOwners = `de:${party},para:${party},nome_de,nome_para`;
  const file = await bank.file('teds.csv', rows.join('\n'));
  const refused = await bank.attempt('load', file, '--table', 'core.teds', '--personal', withoutOwners);
  expect(refused.error).toContain('with=nome_de');

  await load(`de:${party}:with=nome_de,para:${party}:with=nome_para,nome_de`);

  const renamed = await bank.attempt('table', 'alter', 'core.teds', '--rename', 'nome_para=outro');
  expect(renamed.error).toContain('cannot be renamed');

  const { records } = (await bank.answer(zilda)).lake.find(({ table }) => table === 'core.teds');
  expect(records).toEqual([{ id: '1', de: '770077', nome_de: 'Zilda', valor: '99.00' }]);

  await bank.erase(zilda);
  expect(await bank.lines('FROM core.teds')).toEqual(['1,,2,,Regina,99.00']);
  await load(withoutOwners);
  expect(await bank.lines('FROM core.teds')).toEqual(['1,,2,,Regina,99.00']);
});

it('refuses a declaration that would leave her name, and lists the row as to do if the policy file has it', async () => {
  const rows = ['de,para,nome_de', `${zilda},${regina},Zilda`];
  const doubt = 'does not say whose data is in nome_de';
  const flags = ['--table', 'core.teds', '--personal', 'de:anonymise,para:anonymise,nome_de'];
  expect(
    (await bank.attempt('load', await bank.file('teds.csv', rows.join('\n')), ...flags)).error,
  ).toContain(doubt);

  const party = { erase: 'anonymise' };
  await bank.setPolicy('core.teds', { de: party, para: party, nome_de: 'hidden' });
  await bank.load('core.teds', rows);
  expect(await bank.erase(zilda)).toMatchObject({
    exitCode: 1,
    toDo: [{ text: expect.stringContaining(doubt) }],
  });
  expect(await bank.lines('FROM core.teds')).toEqual(rows.slice(1));

  await bank.setPolicy('core.teds', { de: { ...party, with: ['nome_de'] }, para: party, nome_de: 'hidden' });
  expect(await bank.erase(zilda)).toMatchObject({ exitCode: 0 });
  expect(await bank.lines('FROM core.teds')).toEqual([`,${regina},`]);
});

it("an answer omits the undeclared columns of a row with two CPFs, unless `with` lists the other person's", async () => {
  const rows = ['de,para,nome_para,n', `${zilda},${regina},Regina,1`];
  const columns = async () => Object.keys((await bank.answer(zilda)).lake[0].records[0]);

  await bank.load('core.teds', rows, '--personal', 'de:anonymise,para:anonymise');
  expect(await columns()).toEqual(['de']);

  await bank.load('core.teds', rows, '--personal', 'para:with=nome_para');
  expect(await columns()).toEqual(['de', 'n']);
});

it("proposes a link by a table's name without its prefix, and by the name of an existing link", async () => {
  await bank.load('core.m_client', ['id,cpf', `1,${zilda}`], '--key', 'id', '--personal', 'cpf:delete');
  expect(await bank.load('core.m_loan', ['id,client_id', '7,1'])).toContain(
    'client_id:delete:via=core.m_client.id',
  );

  await bank.load('core.a', ['titular,n', '1,1'], '--personal', 'titular:delete:via=core.m_client.id');
  expect(await bank.load('core.b', ['titular,n', '1,1'])).toContain('titular:delete:via=core.m_client.id');
});

it('after an erasure, refuses to write or search a table without the policy file that links it', async () => {
  await bank.loadDeclared('clientes');
  await bank.consolidate([{ de: { cod_cliente: 2 } }]);
  const parties = { 'de.cod_cliente': { erase: 'delete', via: 'core.clientes' } };
  await bank.setPolicy('app.eventos', { document: { parties } });
  await bank.erase(zilda, '--block');

  delete bank.env.LAKE_POLICIES;
  await expect(bank.erase(regina, '--dry-run')).rejects.toThrow('set LAKE_POLICIES');
  await expect(bank.consolidate([{ de: { cod_cliente: 770077 } }])).rejects.toThrow();

  await bank.setPolicy('app.eventos', { document: { parties } });
  await bank.consolidate([{ de: { cod_cliente: 2 }, n: 2 }]);
  expect(await bank.lines("SELECT document->>'$.de.cod_cliente' FROM app.eventos")).toEqual(['2', '2']);

  await bank.setPolicy('app.eventos', {});
  await bank.erase(zilda);
  delete bank.env.LAKE_POLICIES;
  expect(await bank.erase(zilda, '--dry-run')).toMatchObject({ dryRun: true });
});

it('lifting a hold does not advise erasing a person who has come back', async () => {
  await bank.lastro('hold', zilda, '--reason', 'Processo 1');
  await bank.erase(zilda);
  await bank.lastro('suppression', 'L1', '--unblock');

  const { stdout } = await bank.attempt('hold', zilda, '--release');
  expect(stdout).toContain('the person has come back');
  expect(stdout).not.toContain('lastro erase');
});

it("reads a rejected row's retention date by its column's name", async () => {
  const flags = ['--personal', 'cpf:delete', '--retain', 'fim:30', '--max-quarantined', '9'];
  const valid = `${regina},2001-01-01,2001-01-01,1`;
  await bank.load('core.t', ['cpf,inicio,fim,n', valid], ...flags, '--type', 'n=long');
  await bank.load(
    'core.t',
    ['cpf,fim,inicio,n', valid, `${zilda},2999-01-01,2001-01-01,x`, `${zilda},2001-01-01,2999-01-01,x`],
    ...flags,
  );

  await bank.erase(zilda);
  expect(await bank.lines('SELECT line FROM core.t_quarantine')).toEqual(['3']);
});

it(
  'a hold on her suspends a block, and a code with another owner is no longer suppressed',
  long,
  async () => {
    await bank.loadDeclared();
    await bank.erase(zilda);
    await bank.lastro('suppression', 'L1', '--block');
    await bank.lastro('hold', zilda, '--reason', 'Processo 1');
    await bank.reload('pagamentos', ['5,ZIL1,nova']);
    expect(await bank.reload('pagamentos')).toContain('keeps 1 removed row');
    await bank.lastro('hold', zilda, '--release');

    await bank.load('core.clientes', ['cod_cliente,cpf,nome', `770077,${regina},Regina`]);
    await bank.load('core.contratos', [
      'contrato,cod_cliente,valor,fim',
      'N1,770077,1,2001-01-01',
      'N2,880088,2,2001-01-01',
    ]);
    await bank.erase(zilda);
    expect(await bank.lines('SELECT contrato FROM core.contratos')).toEqual(['N1', 'R1']);
  },
);

it(
  'lists a shared code at every run and keeps its rows; an empty code and one with other zeros are not hers',
  long,
  async () => {
    const people = ['conta,cpf', `007,${zilda}`, `J,${zilda}`, `,${zilda}`, `J,${regina}`, `7,${regina}`];
    await bank.load('core.titulares', people, '--personal', 'cpf:delete');
    await bank.load(
      'core.saldos',
      ['conta,n', '007,1', 'J,2', ',9', '7,4'],
      '--personal',
      'conta:delete:via=core.titulares',
    );

    const listed = { exitCode: 0, lake: { sharedCodes: [{ table: 'core.saldos', code: 'J', rows: 1 }] } };
    expect([await bank.erase(zilda), await bank.erase(zilda)]).toMatchObject([listed, listed]);
    expect(await bank.lines('SELECT n FROM core.saldos')).toEqual(['2', '4', '9']);
  },
);

it("a guarantor's erasure leaves the borrower's contract and payments", long, async () => {
  await bank.loadDeclared('clientes');
  await bank.load(
    'core.contratos',
    ['contrato,cod_cliente,avalista', 'R1,2,770077'],
    '--personal',
    'cod_cliente:delete:via=core.clientes,avalista:anonymise:via=core.clientes.cod_cliente',
  );
  await bank.loadDeclared('pagamentos');

  await bank.erase(zilda);
  await bank.load('core.contratos', ['contrato,cod_cliente,avalista', 'R1,2,770077']);
  expect([await bank.lines('FROM core.contratos'), await bank.payments()]).toEqual([
    ['R1,2,', 'R1,2,'],
    '1,2,3,4',
  ]);
});

it('a retained contract stays hers after her customer row is erased', long, async () => {
  await bank.loadDeclared();
  await bank.reload('contratos', [], ...declarations.contratos, '--retain', 'fim:30:unlinked');

  const retained = { lake: { remaining: [{ table: 'core.contratos', ground: 'retention', rows: 1 }] } };
  expect([await bank.erase(zilda), await bank.erase(zilda)]).toMatchObject([retained, retained]);
  expect((await bank.answer(zilda)).lake).toMatchObject([{ records: [{ contrato: 'ZIL2' }] }]);
  expect(await bank.reload('contratos')).not.toContain('accepted');
});

it(
  'her codes and her block survive an interruption, and a restore to a time without her CPF',
  long,
  async () => {
    await bank.loadDeclared();
    await bank
      .pool()
      .query(
        `ALTER TABLE iceberg_tables ADD CONSTRAINT interrupt CHECK (table_name <> 'pagamentos') NOT VALID`,
      );
    await expect(bank.erase(zilda)).rejects.toThrow();
    await bank.pool().query('ALTER TABLE iceberg_tables DROP CONSTRAINT interrupt');
    expect([await bank.lines('SELECT contrato FROM core.contratos'), await bank.payments()]).toEqual([
      ['R1'],
      '1,2,3,4',
    ]);

    const restore = await bank.snapshots.take();
    await bank.erase(zilda, '--block');
    expect(await bank.payments()).toBe('3,4');

    await restore();
    await bank.lastro('database', 'restored', '--reason', 'test');
    expect(await bank.payments()).toBe('3,4');
    await bank.reload('pagamentos', ['5,ZIL1,nova']);
    expect(await bank.payments()).toBe('3,4');
    expect((await bank.pool().query('SELECT FROM open_codes')).rowCount).toBe(0);
  },
);

it("her code in an unlinked column is to do, until the officer says that it is somebody else's", async () => {
  await bank.loadDeclared('clientes');
  const rows = ['cod_cliente,cod_cliente_favorecido,n', '2,770077,1', '770077,770077,2', '2,2,770077'];
  await bank.load('core.teds', rows, ...declarations.contratos);
  const toDo = [{ place: 'core.teds', text: expect.stringMatching(/^1 row .* in cod_cliente_favorecido/) }];

  expect(await bank.erase(zilda)).toMatchObject({ exitCode: 1, toDo });
  expect(await bank.lastro('report', 'erasure', 'L1')).toMatchObject({ isComplete: false, toDo });

  expect(await bank.erase(zilda, '--not-theirs', 'core.teds')).toMatchObject({ exitCode: 0 });
  expect(await bank.erase(zilda)).toMatchObject({ exitCode: 0 });
  expect(await bank.lastro('report', 'erasure', 'L1')).toMatchObject({ isComplete: true });
});

it('a restore to before a link declares it again, and repeats her erasure along it', async () => {
  await bank.loadDeclared('clientes');
  await bank.reload('contratos');
  const restore = await bank.snapshots.take();
  await bank.reload('contratos', [], ...declarations.contratos);
  await bank.erase(zilda);

  await restore();
  await bank.lastro('database', 'restored', '--reason', 'test');

  expect(await bank.lines('SELECT contrato FROM core.contratos')).toEqual(['R1']);
  expect(await bank.lastro('report', 'erasure', 'L1')).toMatchObject({ isComplete: true });
});

it('masks the names and contacts of a linked table, also if the link comes after the rows', async () => {
  await bank.loadDeclared('clientes');
  const rows = ['cod_cliente,endereco,fax,nome_produto', '2,Rua das Flores 10,1139235566,Cartão'];
  const explain = async (table: string): Promise<string> =>
    (await bank.attempt('access', 'explain', '--table', table)).stdout;

  expect(await bank.load('core.faturas', rows, ...declarations.contratos)).toContain(
    'masked the personal data in endereco, fax;',
  );
  expect(await explain('core.faturas')).toContain('endereco (hidden), fax (masked)');

  await bank.load('core.entregas', rows);
  expect(await explain('core.entregas')).not.toContain('endereco');

  await bank.load('core.entregas', rows, ...declarations.contratos);
  expect(await explain('core.entregas')).toContain('endereco (hidden), fax (masked)');
});

it('masks the stored names and contacts of a table as soon as the policy file links it', async () => {
  await bank.loadDeclared('clientes');
  await bank.load('core.entregas', ['cod_cliente,endereco,fax', '2,Rua das Flores 10,1139235566']);
  await bank.setPolicy('core.entregas', {
    cod_cliente: { shown: 'clear', erase: 'delete', via: 'core.clientes' },
  });

  expect((await bank.attempt('access', 'explain', '--table', 'core.entregas')).stdout).toContain(
    'endereco (hidden), fax (masked)',
  );
});
