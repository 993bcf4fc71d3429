import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { registerFile } from '../../src/platform/cli/registered-files.ts';
import { ExpectedError } from '../../src/platform/errors.ts';
import { random } from '../random.ts';
import { type Demo, lastro } from './run-command.ts';

export const instalmentsTable = 'cobranca.parcelas';

const customers = [
  'Padaria Três Rios',
  'Açougue Irmãos',
  'Oficina São João',
  'Moinho Serrano',
  'Gráfica Horizonte',
];

/** A file of instalments. `flaws` replaces the amount and due date on the lines that it names. */
const instalments = (seed: number, flaws: Readonly<Record<number, string>> = {}): string => {
  const chance = random(seed);
  const rows = Array.from({ length: 240 }, (_, index) => {
    const usual = `${chance.int(300, 990)},${chance.int(10, 99)};${chance.int(13, 28)}/0${seed}/2026`;
    return `CCB-${seed}${1_000 + index};${chance.pick(customers)};${flaws[index + 2] ?? usual}`;
  });
  return ['contrato;cliente;valor;vencimento', ...rows, ''].join('\n');
};

const pipeline = `export default ({ definePipeline }) =>
  definePipeline({
    name: 'indice_reajuste',
    about: 'IPCA do mês, para reajustar contratos',
    readers: 'lake',
    source: {
      kind: 'http',
      base: { env: 'BCB_SGS_URL', default: 'https://api.bcb.gov.br' },
      path: '/dados/serie/bcdata.sgs.433/dados?formato=json&dataInicial=01/01/2020&dataFinal=31/12/2024',
    },
    windows: { full: true, every: 'day' },
    freshness: { hours: 48 },
    silver: {
      columns: { data: { type: 'date', format: 'dd/MM/yyyy' }, valor: { type: 'decimal(6,2)' } },
      key: ['data'],
    },
    checks: [{ kind: 'range', name: 'Variação de até 0,5% no mês', column: 'valor', max: '0.5' }],
  });
`;

/** Gives the data team something to look at: a load with quarantined rows, a failed load and a failed check. */
export const runDataFlows = async (demo: Demo): Promise<void> => {
  const folder = join(demo.examples, 'dados');
  await mkdir(folder, { recursive: true });
  const write = (name: string, text: string) => writeFile(join(folder, name), text);
  const run = (...args: string[]) => lastro(demo, args, { LASTRO_OPERATOR: 'iara.analista' });
  const load = (name: string, table: string) =>
    run('load', join(folder, name), '--table', table, '--readers', 'lake');

  await write('indice-reajuste.mjs', pipeline);
  await registerFile(demo.context, 'pipelines', join(folder, 'indice-reajuste.mjs'));
  await run('pipeline', 'run', 'indice_reajuste');

  // The file arrives after its load has failed, so that a retry succeeds.
  await rm(join(folder, 'acordos.csv'), { force: true });
  await load('acordos.csv', 'cobranca.acordos').catch((error: unknown) => {
    if (!(error instanceof ExpectedError)) throw error;
  });
  await write('acordos.csv', instalments(3));

  await write('parcelas-janeiro.csv', instalments(1));
  await load('parcelas-janeiro.csv', instalmentsTable);
  await write(
    'parcelas-fevereiro.csv',
    instalments(2, { 18: 'a combinar;15/02/2026', 57: '412,90;31/02/2026', 131: '780,00' }),
  );
  await load('parcelas-fevereiro.csv', instalmentsTable);
};
