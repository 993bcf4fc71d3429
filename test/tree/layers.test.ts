import { expect, it } from 'vitest';
import { importsOf, isTest, isTypeScript, readTree, type SourceFile } from './source-tree.ts';

// The folders and files of a capability, lowest first. Each may import only earlier ones, so they have no cycle.

const pure = [
  'request',
  'queues.ts',
  'model.ts',
  'problems.ts',
  'lifecycle',
  'decide',
  'presentation',
  'judge',
];
const store = ['retention.ts', 'store'];
const reading = ['dependencies.ts', 'callers.ts', 'view', 'rows', 'order-metrics.ts'];
const useCases = [
  'assembly',
  'placing',
  'recheck',
  'changes',
  'signing',
  'review',
  'authority',
  'signed-document',
  'document',
  'signer-contacts',
  'invitations',
  'sheet',
  'restore',
];

const mandates = [
  ...['model', 'file', 'analysis'],
  ...['store', 'doubts', 'restore', 'source', 'erasure'],
  ...['access.ts', 'audit.ts', 'download.ts', 'uploads.ts', 'view'],
  ...['conversion', 'apply.ts', 'changes', 'sheet', 'statement', 'records', 'worklist', 'upgrade'],
  'commands',
];

const pipelines = [
  ...[
    'errors.ts',
    'notices.ts',
    'fault-injection.ts',
    'definition',
    'database',
    'cdc',
    'define.ts',
    'sources',
  ],
  ...['extract', 'sample', 'types.ts', 'table-files.ts', 'session.ts', 'runs.ts', 'registry.ts'],
  ...['streams', 'sql-lineage', 'schema', 'capture', 'quality', 'transform', 'compare'],
  ...[
    'empty-windows.ts',
    'refills.ts',
    'due-windows.ts',
    'due-checks.ts',
    'missing-windows.ts',
    'lost-keys.ts',
    'pipeline-tables.ts',
    'outdated',
    'gold',
  ],
  ...['changed-source.ts', 'built-in-use.ts', 'dropping.ts', 'renaming.ts'],
  ...['worker-folder.ts', 'monitoring', 'due-runs.ts', 'load-window.ts', 'unlogged-changes.ts', 'run.ts'],
  ...['plan.ts', 'rollback.ts', 'lineage', 'dependencies.ts', 'earlier-tables.ts', 'jobs.ts', 'commands'],
];

const lake = [
  ...['result-rows.ts', 'iceberg', 'zone.ts', 'descriptions.ts', 'limits.ts'],
  ...['cache', 'file-cache.ts', 'scan.ts', 'scan-groups.ts', 'parquet', 'layouts'],
  ...['query', 'http-schema.ts', 'model-registry', 'lineage', 'policies'],
  ...['engines', 'results'],
  ...['catalog', 'cluster', 'maintenance', 'commit.ts', 'upsert'],
  ...['privacy', 'undone-readers.ts', 'sql-models', 'drafts'],
  ...['table-description.ts', 'listing.ts', 'order-list-name.ts', 'open-lake.ts', 'jobs.ts', 'commands'],
];

const platform = [
  ...['errors.ts', 'concurrency.ts', 'retry.ts', 'version.ts', 'sync-folder.ts', 'home-dir.ts'],
  ...['networks.ts', 'proxy.ts', 'setting-schemas.ts', 'settings', 'config.ts', 'connection-budget.ts'],
  ...['log.ts', 'metrics.ts', 'telemetry.ts', 'public-url.ts', 'cli'],
  ...['duckdb', 'io', 'yaml-nesting.ts', 'yaml-file.ts', 'avro', 'columns'],
  ...['egress.ts', 'rds.ts', 'periodic-refresh.ts', 'store', 'postgres', 'databases', 'connections', 'kafka'],
  ...['ledger', 'jobs', 'security', 'identity', 'journal', 'privacy'],
  ...['event-loop.ts', 'sandbox.ts', 'http', 'messaging'],
];

const engine = ['rule-scope.ts', 'people.ts', 'prepare.ts', 'rules.ts', 'eligibility', 'search'];

const productFiles = (await readTree(['src'])).filter((file) => isTypeScript(file) && !isTest(file.path));

/** Files directly in `root` that are not listed, such as routes and jobs, form the top layer. Every folder must be listed. */
const layerViolations = (files: readonly SourceFile[], root: string, layers: readonly string[]): string[] => {
  const rankOf = (path: string): number => {
    const [name = ''] = path.slice(root.length).split('/');
    if (layers.includes(name)) return layers.indexOf(name);
    if (name.endsWith('.ts')) return layers.length;
    throw new Error(`${root}${name} is in no layer`);
  };

  return files
    .filter(({ path }) => path.startsWith(root))
    .flatMap(importsOf)
    .filter(({ from, to }) => to.startsWith(root) && rankOf(to) > rankOf(from))
    .map(({ from, to }) => `${from} imports ${to}`);
};

it.each([
  ['src/orders/', [...pure, ...store, ...reading, ...useCases]],
  ['src/quorum/engine/', engine],
  ['src/lake/', lake],
  ['src/platform/', platform],
  ['src/mandates/', mandates],
  ['src/pipelines/', pipelines],
  [
    'src/quorum/engine/search/',
    ['findings.ts', 'interchangeable', 'bitmask', 'solve.ts', 'permissions', 'restrictions'],
  ],
])('each layer of %s imports only lower ones', (root, layers) => {
  expect(layerViolations(productFiles, root, layers)).toEqual([]);
});

it('reports an import from a higher layer, also of a type, and a folder that is in no layer', () => {
  const files = [{ path: 'x/low/a.ts', text: "import type { B } from '../high/b.ts';" }];

  expect(layerViolations(files, 'x/', ['low', 'high'])).toEqual(['x/low/a.ts imports x/high/b.ts']);
  expect(() => layerViolations(files, 'x/', ['low'])).toThrow('x/high is in no layer');
});

it("the orders' pure layers use no database and no clock", () => {
  const impure = productFiles
    .filter(({ path }) => pure.some((name) => path.startsWith(`src/orders/${name}`)))
    .filter(({ text }) =>
      /from 'pg'|platform\/postgres|\.query\b|Date\.now\(|new Date\(\)|\bclock\(/.test(text),
    );

  expect(impure.map(({ path }) => path)).toEqual([]);
});

it("only the store writes the orders' central tables", () => {
  const write =
    /\b(UPDATE|INTO|DELETE FROM)\s+(envelopes|order_states|partes|participantes|former_signers|outras_decisoes|assinaturas|eventos_envelope|revisoes|evidencias|usos_de_limite|reconferencias)\b/;
  const writers = productFiles.filter(({ text }) => write.test(text)).map(({ path }) => path);

  expect(writers.filter((path) => !path.startsWith('src/orders/store/'))).toEqual([]);
});
