import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { SubjectReport } from '../../src/privacy/access/answer.ts';
import type { PersonErased } from '../../src/privacy/erase.ts';
import { openReturnsSite } from './returns-site.ts';

export const [zilda, regina] = ['82640193740', '61520487371'];

/**
 * Zilda has the customer codes 770077 and 880088. Regina's rows hold decoys that erasing Zilda must not match: a
 * contract amount of 770077, and a payment note equal to Zilda's contract number ZIL1.
 */
export const fullFiles = {
  clientes: ['cod_cliente,cpf,nome', `770077,${zilda},Zilda`, `880088,${zilda},Zilda`, `2,${regina},Regina`],
  contratos: [
    'contrato,cod_cliente,valor,fim',
    'ZIL1,770077,10,2001-01-01',
    'ZIL2,880088,20,2999-01-01',
    'R1,2,770077,2001-01-01',
  ],
  pagamentos: ['id,contrato,nota', '1,ZIL1,Zilda', '2,ZIL2,Zilda', '3,R1,ZIL1', '4,,avulso'],
};

export const declarations = {
  clientes: ['--key', 'cod_cliente', '--personal', 'cpf:delete,nome:hidden'],
  contratos: ['--personal', 'cod_cliente:delete:via=core.clientes'],
  pagamentos: ['--personal', 'contrato:delete:via=core.contratos'],
};

type Name = keyof typeof fullFiles;
const names = Object.keys(fullFiles) as Name[];

/** Opens an installation whose rows identify people indirectly: payment → contract number → customer code → CPF. */
export const openCodedBank = async () => {
  const site = await openReturnsSite();
  let batches = 0;

  return {
    ...site,
    loadDeclared: async (...only: Name[]): Promise<void> => {
      for (const name of only.length > 0 ? only : names)
        await site.load(`core.${name}`, fullFiles[name], ...declarations[name]);
    },
    /** Replaces a table's rows with `fullFiles[name]` plus the CSV lines in `more`. Returns the load's notices. */
    reload: (name: Name, more: string[] = [], ...flags: string[]): Promise<string> =>
      site.load(`core.${name}`, [...fullFiles[name], ...more], '--replace', ...flags),
    payments: async (): Promise<string> => (await site.lines('SELECT id FROM core.pagamentos')).join(),
    setPolicy: async (table: string, personal: object): Promise<void> => {
      const tables = { '*': { about: '' }, [table]: { about: 'Transferências Pix', personal } };
      site.env['LAKE_POLICIES'] = await site.file('policies.json', JSON.stringify({ purposes: {}, tables }));
    },
    /** Consolidates a new file of events into `app.eventos`. */
    consolidate: async (events: readonly object[]): Promise<void> => {
      await mkdir(join(site.folder, 'eventos'), { recursive: true });
      const lines = events.map((event) => JSON.stringify(event));
      await site.file(`eventos/${++batches}.jsonl`, lines.join('\n') + '\n'.repeat(batches));
      await site.lastro('consolidate', join(site.folder, 'eventos'), '--table', 'app.eventos');
    },
    answer: async (cpf: string): Promise<SubjectReport> => {
      const { stdout, error } = await site.attempt(
        'report',
        'subject',
        cpf,
        '--purpose',
        'Pedido do titular 4711',
      );
      if (error) throw new Error(error);
      return JSON.parse(stdout);
    },
    erase: async (cpf: string, ...flags: string[]): Promise<PersonErased & { exitCode: number }> => {
      const { stdout, exitCode, error } = await site.attempt(
        'erase',
        cpf,
        '--reference',
        'L1',
        '--json',
        ...flags,
      );
      if (error) throw new Error(error);
      return { ...JSON.parse(stdout), exitCode };
    },
  };
};

export type CodedBank = Awaited<ReturnType<typeof openCodedBank>>;
