// @module-tag slow

import { afterEach, beforeEach, expect, it } from 'vitest';
import { openReturnsSite, type ReturnsSite } from '../../test/erasure/returns-site.ts';

let site: ReturnsSite;
beforeEach(async () => {
  site = await openReturnsSite();
});
afterEach(() => site.close());

const [helena, spouse, rita] = ['90000030163', '90000030244', '90000030325'];
const own = ['--personal', 'cpf:delete,nome:hidden,email'];
const couple = ['cod,cpf,nome,email,cpf_conjuge', `1,${helena},Helena Prado,helena@aurora.example,${spouse}`];

const erase = (cpf: string, ...flags: string[]) => site.attempt('erase', cpf, '--reference', 'R1', ...flags);
const answer = (cpf: string) => site.attempt('report', 'subject', cpf, '--purpose', 'Pedido 1');

it("the advice for a spouse's CPF leaves the customer's data in place when the spouse is erased", async () => {
  const advised = 'cpf_conjuge:anonymise:with=none';
  await site.load('t.casal', couple, ...own);
  const { stderr } = await answer(spouse);

  expect(stderr).toContain(`--personal ${advised}`);
  expect(stderr).not.toContain(':delete');

  // Without `with=none`, the only declared CPF would own every personal column.
  await site.load('t.masked', couple, '--personal', `cpf,nome:hidden,${advised}`);
  await erase(spouse);
  expect(await site.lines('SELECT cpf, nome, cpf_conjuge FROM t.masked')).toEqual([
    `${helena},Helena Prado,`,
  ]);
});

it("refuses a declaration by which either of two people deletes their row, and the policy file's deletes nothing", async () => {
  const rows = [...couple, `2,${rita},Rita Sales,rita@correio.example,`];
  const doubt = 'cpf and cpf_conjuge each declare delete';
  const file = await site.file('casal.csv', rows.join('\n'));
  const both = ['--table', 't.casal', '--personal', 'cpf:delete,cpf_conjuge:delete'];
  expect((await site.attempt('load', file, ...both)).error).toContain(doubt);

  const personal = { cpf: { erase: 'delete' }, cpf_conjuge: { erase: 'delete' } };
  const tables = { '*': { about: '' }, 't.casal': { about: '', personal } };
  site.env['LAKE_POLICIES'] = await site.file('policies.json', JSON.stringify({ purposes: {}, tables }));
  await site.load('t.casal', rows);

  expect(await erase(rita)).toMatchObject({ exitCode: 0 });
  expect(await erase(spouse)).toMatchObject({
    stdout: expect.stringMatching(`to do:\n  t.casal: .*${doubt}`),
    exitCode: 1,
  });
  expect(await site.lines('SELECT cod FROM t.casal')).toEqual(['1']);
});

it("lists as to do, and never deletes, a row without a CPF that has the person's e-mail address", async () => {
  const leads = [
    'id,nome,email,cpf',
    `1,Helena Conceição,helena@aurora.example,${helena}`,
    '2,H. Conceição,Helena@aurora.example,',
    '3,HELENA CONCEICAO,,',
    `4,Helena Conceição,xara@correio.example,${rita}`,
    '5,Rui Costa,rui@correio.example,',
  ];
  await site.load('t.leads', leads, ...own);
  await site.load('t.boletim', ['e_mail,tema', 'helena@aurora.example,juros', 'rui@correio.example,juros']);
  const found = (table: string, rows: string, columns: string): string =>
    `${table}: ${rows} with the person's name or e-mail address in ${columns}, but`;

  expect((await answer(helena)).stderr).toContain(`to do: ${found('t.leads', '2 rows', 'nome, email')}`);
  expect((await erase(spouse, '--dry-run')).stdout).not.toContain('check:');

  const { stdout, exitCode } = await erase(helena);
  expect(stdout).toContain(`\n  ${found('t.leads', '2 rows', 'nome, email')}`);
  expect(stdout).toContain(`\n  ${found('t.boletim', '1 row', 'e_mail')}`);
  expect(exitCode).toBe(1);
  expect(await site.lines('SELECT id FROM t.leads')).toEqual(['2', '3', '4', '5']);

  // Her own row is gone, but her address stays to do until its rows are.
  await site.lastro('table', 'delete', 't.leads', '--where', 'id = 2');
  expect(await erase(helena)).toMatchObject({
    stdout: expect.stringContaining('to do:\n  t.boletim'),
    exitCode: 1,
  });
});

it("a row with only the person's name is to check, and the receipt names its table", async () => {
  await site.load(
    't.leads',
    ['id,nome,email,cpf', `1,Helena Conceição,,${helena}`, '2,HELENA CONCEICAO,,'],
    ...own,
  );

  const { stdout, exitCode } = await erase(helena);
  expect(stdout).toContain('to do: nothing');
  expect(stdout.match(/^check:.*/gm)).toEqual([expect.stringMatching(/^check: t.leads: 1 row .*namesake/)]);
  expect(exitCode).toBe(0);

  expect(await site.lines('SELECT id FROM t.leads')).toEqual(['2']);
  const receipt = await site.attempt('report', 'erasure', 'R1');
  expect(JSON.parse(receipt.stdout)).toMatchObject({ namesakes: ['t.leads'] });
});

it('an ordinary erasure prints what it did and when its copies expire, and no standing caveat', async () => {
  await site.load('t.clientes', ['cpf,nome,email', `${helena},Helena Prado,helena@aurora.example`], ...own);

  const { stdout } = await erase(helena);
  expect(stdout.match(/^\S[^:\n]*/gm)).toEqual(['erased', 'kept', 'to do', 'expires', 'receipt']);
});

it('names the columns that an access answer leaves out until `with` says whose they are', async () => {
  const line = 'to do: t.casal: the answer leaves out nome, email, because';

  await site.load('t.casal', couple, '--key', 'cod', ...own);
  expect((await answer(helena)).stderr).toContain(line);

  await site.load('t.casal', couple, '--personal', 'cpf_conjuge:anonymise:with=none');
  expect((await answer(helena)).stderr).toContain(line);

  await site.load('t.casal', couple, '--personal', 'cpf:with=nome+email');
  expect((await answer(helena)).stderr).not.toContain('leaves out');
});

it("a derived table's answer has the values and the legal ground that it takes from the person's own rows", async () => {
  const customers = [
    'cpf,nome,uf,nome_avalista',
    `${helena},Helena Prado,SP,Rui Costa`,
    `${rita},Rita Sales,SP,`,
  ];
  const personal = ['--personal', 'cpf:delete,nome:hidden,nome_avalista:hidden', '--ground', 'Contrato'];
  await site.load('t.clientes', customers, ...personal);
  await site.load('t.casal', couple, ...own, '--ground', 'Contrato');

  const models = {
    'm.copia': 'SELECT cpf, nome, upper(nome) AS grande FROM t.clientes',
    'm.copia_da_copia': 'SELECT cpf, grande FROM m.copia',
    'm.aval': 'SELECT cpf, nome, nome_avalista AS outro FROM t.clientes',
    'm.casal': 'SELECT cpf, nome FROM t.casal',
    'm.janela': 'SELECT cpf, max(nome) OVER (PARTITION BY uf) AS nome FROM t.clientes',
    'm.vizinhos': 'SELECT a.cpf, b.nome FROM t.clientes a JOIN t.clientes b USING (uf)',
  };
  for (const [name, sql] of Object.entries(models)) {
    expect((await site.attempt('sql', sql, '--into', name)).exitCode).toBe(0);
  }

  const { stdout, stderr } = await answer(helena);
  const { lake }: { lake: { table: string; records: object[]; withheldColumns?: string[] }[] } =
    JSON.parse(stdout);
  const derived = lake.filter(({ table }) => table in models);

  expect(
    Object.fromEntries(derived.map((each) => [each.table, each.withheldColumns ?? each.records])),
  ).toEqual({
    'm.copia': [{ cpf: helena, nome: 'Helena Prado', grande: 'HELENA PRADO' }],
    'm.copia_da_copia': [{ cpf: helena, grande: 'HELENA PRADO' }],
    'm.aval': ['outro'],
    'm.casal': ['nome'],
    'm.janela': ['nome'],
    'm.vizinhos': ['nome'],
  });
  expect(stdout).not.toContain('Rita');
  expect(stderr).not.toMatch(/m\.copia|Base legal/);

  const record = await site.attempt('access', 'record', '--language', 'pt');
  expect(record.stdout).toMatch(/m\.copia_da_copia .*Contrato \(da tabela de origem\)/);
});

it('says why a blocked person was stored in a new table, and when that row was erased again', async () => {
  const calls = ['protocolo,cpf', `1,${helena}`, `2,${rita}`];
  const suppression = async (): Promise<string> => (await site.attempt('suppression', 'R1')).stdout;
  await erase(helena, '--block');

  const notices = await site.load('t.sac', calls, '--key', 'protocolo');
  expect(notices).toMatch(/accepted as new, although they are blocked.*--personal/);
  expect(notices).not.toContain('--block');

  await erase(helena);
  expect(await suppression()).toMatch(/t\.sac: 1 record stored, last on [\d-]+$/m);

  await site.load('t.sac', calls, '--personal', 'cpf:delete');
  await erase(helena);
  expect(await suppression()).toMatch(/t\.sac: 1 record stored, last on [\d-]+; erased again on [\d-]+$/m);

  await site.lastro('suppression', 'R1', '--unblock');
  await site.load('t.sac', ['protocolo,cpf', `3,${helena}`]);
  expect(await suppression()).not.toContain('erased again');
});
