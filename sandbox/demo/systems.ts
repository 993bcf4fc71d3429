// What `lastro demo` runs in each system. Every result comes from a command's output or an API response.
import type { Dashboard, LakeAnswer } from '../../src/client/openapi.ts';
import type { OrderView } from '../../src/orders/view/view.ts';
import { plainMoney } from '../../src/shared/wording/formats.ts';
import { sandboxOrder } from '../orders.ts';
import { startOrdersTable } from '../orders-table.ts';
import { type Demo, lastro } from './run-command.ts';
import { signIn } from './session.ts';
import {
  applyCreditDashboard,
  migrateConsorcio,
  runCreditTransform,
  steps,
  trainCreditModel,
} from './steps.ts';
import { waitForDecision } from './today.ts';

export type System = {
  readonly name: string;
  readonly title: string;
  /** Runs the system on sample data, and returns a few lines of results. */
  readonly run: (demo: Demo) => Promise<string[]>;
  /** The first command for the user's own data. */
  readonly command: string;
  readonly guide: string;
};

/** The lines of a command's output, without the id of its run or certificate. */
const linesOf = (output: string): string[] =>
  output
    .replace(/^(run|cert)_.*?: /, '')
    .trim()
    .split('\n');

const jsonOf = async <Result>(demo: Demo, args: string[], env?: NodeJS.ProcessEnv): Promise<Result> =>
  JSON.parse(await lastro(demo, [...args, '--json'], env));

/** Formats a decimal amount in reais, such as `585.00`. */
const amountText = (reais: string): string => plainMoney(Math.round(Number(reais) * 100));

/** Runs a query with the columns `label` and `value`, and returns its rows as one line. */
const queryLine = async (demo: Demo, sql: string, show = (value: string) => value): Promise<string> => {
  const rows = await jsonOf<{ label: string; value: string }[]>(demo, ['sql', sql]);
  return rows.map(({ label, value }) => `${label} ${show(value)}`).join(', ');
};

type Named = { name: string | null };

const byName = (one: Named, other: Named): number => (one.name ?? '').localeCompare(other.name ?? '');

const signOrder: System['run'] = async (demo) => {
  await steps.companies(demo);
  const clara = await signIn(demo, 'clara.supervisora');
  const amountCents = 12_500_000;
  const { orderKey } = await clara<OrderView>('POST', '/v1/orders', {
    areaId: 'JUR01',
    platform: 'bankline',
    signatureMethod: 'digital',
    power: 'sign_credit_contract',
    amountCents,
    requester: { type: 'company', document: '11222333000181' },
  });

  const { verdict, parties } = await waitForDecision(clara, orderKey);
  const groups = parties
    .flatMap(({ people, combinations }) => {
      const sorted = people.toSorted(byName);
      return combinations.map((ids) => sorted.filter(({ id }) => ids.includes(id)));
    })
    .map((signers) => ({ signers, name: signers.map(({ name }) => name).join(' + ') }))
    .sort(byName);
  const lines = [
    `Padaria Aurora borrows ${plainMoney(amountCents)}: ${verdict}`,
    `May sign: ${groups.map(({ name }) => name).join(', or ')}`,
  ];

  for (const { name, document } of groups[0]?.signers ?? []) {
    const signatures = [{ document, signedAt: new Date().toISOString() }];
    await clara('POST', `/v1/orders/${orderKey}/signatures`, { signatures });
    const { signingState } = await clara<OrderView>('GET', `/v1/orders/${orderKey}`);
    lines.push(`${name} signs → ${signingState}`);
  }
  return lines;
};

const archiveOrders: System['run'] = async (demo) => {
  const sample = { count: 100, until: new Date('2024-01-01'), seed: 1 };
  const table = await startOrdersTable();
  try {
    await table.load(Array.from({ length: sample.count }, (_, index) => sandboxOrder(index, sample)));
    const env = { AWS_ENDPOINT_URL_DYNAMODB: table.url };

    const { archived, removed } = await jsonOf<{ archived: number; removed: number }>(
      demo,
      'archive run --area CRD02'.split(' '),
      env,
    );
    const { rows } = await jsonOf<{ rows: number }>(
      demo,
      'report new area-orders --param areaId=CRD02 --format xlsx --out ordens.xlsx --purpose Demonstração'.split(
        ' ',
      ),
    );

    return [
      `${archived} old orders of one area archived and verified, then ${removed} deleted from DynamoDB`,
      `The area's Excel report reads ${rows} orders from the lake`,
    ];
  } finally {
    await table.close();
  }
};

const consolidateFiles: System['run'] = async (demo) => {
  const output = await lastro(demo, ['consolidate', 'examples/inbox', '--table', 'exemplo.pagamentos']);
  const totals = await queryLine(
    demo,
    `SELECT document->>'tipo' AS label, sum((document->>'valor')::DECIMAL(18, 2))::VARCHAR AS value
     FROM exemplo.pagamentos GROUP BY ALL ORDER BY ALL`,
    amountText,
  );

  return [...linesOf(output).slice(0, 1), `SQL on exemplo.pagamentos: ${totals}`];
};

type PipelineRun = { windows: [{ report: { bytes: number; added: number } }]; gold: [{ rows: number }] };

const runPipeline: System['run'] = async (demo) => {
  const env = { LASTRO_PIPELINES: 'examples/pipelines' };
  const [{ windows, gold }] = await jsonOf<[PipelineRun]>(demo, ['pipeline', 'run', 'inflacao'], env);
  const { bytes, added } = windows[0].report;

  const years = await queryLine(
    demo,
    `SELECT ano || ':' AS label, ipca || '%' AS value FROM gold.inflacao_anual ORDER BY ano`,
  );

  return [
    `Brazil's inflation: ${bytes} bytes of JSON in bronze → ${added} months in silver → ${gold[0].rows} years in gold`,
    `SQL on gold.inflacao_anual: ${years}`,
  ];
};

type Simulation = { credito: string; prazo: number; parcela: { total: string } };

/** Puts into words a certificate's line on a `cut:` finding. */
const explainCut = (line: string): string =>
  line.replace(/cut:(\S+): (\d+ values?)/, 'the seventh decimal of the seconds in $2 of $1');

const migrateDatabase: System['run'] = async (demo) => {
  const certificate = await migrateConsorcio(demo);
  const simulate = ['consorcio', 'simulate', '--segmento', 'Veículo leve', '--credito', '30000'];
  const { credito, prazo, parcela } = await jsonOf<Simulation>(demo, simulate);

  return [
    ...linesOf(certificate).slice(0, 2).map(explainCut),
    `Consórcio simulation on the copy: a car of ${amountText(credito)} costs ${prazo} × ${amountText(parcela.total)}`,
  ];
};

type CreditDecision = { decision: string; score: number; reasons: { text: string }[] };

const applicants = {
  'An established company': {
    pontuacao_bureau: 780,
    atrasos_12m: 0,
    uso_limite: 0.2,
    dias_de_caixa: 40,
    meses_atividade: 96,
  },
  'A company in arrears': {
    pontuacao_bureau: 450,
    atrasos_12m: 3,
    uso_limite: 0.9,
    dias_de_caixa: 5,
    meses_atividade: 14,
  },
};

/** Opens the credit dashboard as an analyst of its area, and returns the panel on returns as one line. */
const showDashboard = async (demo: Demo): Promise<string> => {
  const id = await applyCreditDashboard(demo);
  const tiago = await signIn(demo, 'tiago.analista');
  const { panels, queries } = await tiago<Dashboard>('GET', `/v1/dashboards/${id}`);

  const { sql, parameters, timeZone } = queries.at(-1) ?? {};
  const { rows } = await tiago<LakeAnswer>('POST', '/v1/sql', { sql, parameters, timeZone });
  const returns = rows
    .filter(([band]) => /^[468]00/.test(String(band)))
    .map(([band, , percent]) => `${band} ${percent}%`);
  return `Dashboard with ${panels.length} panels; return by bureau score: ${returns.join(', ')}`;
};

const decideCredit: System['run'] = async (demo) => {
  const training = linesOf(await trainCreditModel(demo));
  const lines = training
    .filter((line) => line.includes('out of sample'))
    .map((line) => `Scorecard trained on five APIs' data; ${line.trim()}`);

  const clara = await signIn(demo, 'clara.supervisora');
  for (const [index, [who, variables]] of Object.entries(applicants).entries()) {
    const { decision, score, reasons } = await clara<CreditDecision>('POST', '/v1/models/giro_pj/decisions', {
      applicationId: `demo-${index + 1}`,
      variables: { ...variables, consultas_3m: 2, valor_por_faturamento: 0.2, setor: 'comercio' },
    });
    lines.push(`${who}: ${decision} with ${score} points. ${reasons[0]?.text ?? ''}`.trim());
  }

  const alerts = linesOf(await runCreditTransform(demo))
    .filter((line) => line.includes('WARNING: '))
    .map((line) => line.trim().replace('WARNING', 'Alert from one SQL file'));
  return [...lines, await showDashboard(demo), ...alerts];
};

/** The systems in the order of the output. The last one is by far the slowest. */
export const systems: readonly System[] = [
  {
    name: 'orders',
    title: 'Order desk: from an order to its signatures',
    run: signOrder,
    command: 'npx lastro mandates apply FILE.yaml',
    guide: 'docs/start/tutorial.md',
  },
  {
    name: 'archive',
    title: 'Archive and reports: from DynamoDB to the lake',
    run: archiveOrders,
    command: 'npx lastro archive adopt TABLE',
    guide: 'docs/desk/archive.md',
  },
  {
    name: 'consolidation',
    title: 'Consolidation: from small files to a table',
    run: consolidateFiles,
    command: 'npx lastro consolidate FOLDER --table SCHEMA.NAME',
    guide: 'docs/data/consolidate.md',
  },
  {
    name: 'pipelines',
    title: 'Pipelines: from an API to bronze, silver and gold',
    run: runPipeline,
    command: 'npx lastro pipeline new NAME --from RESPONSE.json',
    guide: 'docs/data/pipelines-http.md',
  },
  {
    name: 'migration',
    title: 'Migration: from SQL Server to PostgreSQL',
    run: migrateDatabase,
    command: 'MIGRATE_SOURCE=URL npx lastro migrate assess',
    guide: 'docs/data/migrate.md',
  },
  {
    name: 'credit',
    title: 'Credit: from past loans to a decision',
    run: decideCredit,
    command: 'npx lastro model new NAME --from TABLE --target COLUMN',
    guide: 'docs/data/models.md',
  },
];
