// Divides the long suites into the jobs of a release check. Each job must end within 30 minutes on two cores.
import { matchesGlob } from 'node:path';
import { partOf, suiteNamed } from '../services/runner/suites.ts';
import { scenarios } from '../upgrade/scenarios.ts';

export type Job = {
  name: string;
  command: string[];
  env?: Record<string, string>;
  /** If set, the job runs only the tests whose full title matches this pattern. */
  titles?: string;
};

/** Some of a suite's files. A file belongs to the first group that matches it. */
type Group = {
  name: string;
  files: string[];
  /** The number of jobs among which the test cases of these files are divided; see `shardOf`. */
  shards?: number;
  /** Runs one file at a time, because its tests have time limits or start large servers. */
  isSerial?: boolean;
  /** Gives the tests with this title a job of their own. */
  apart?: { name: string; title: string };
};

const crashGroups: Group[] = [
  { name: 'archive', files: ['src/archive/archive.crash.*'], shards: 3 },
  { name: 'restores', files: ['test/recovery/restores.crash.*'], shards: 3 },
  { name: 'orders', files: ['test/crash/{orders,lost-machines,reports}.crash.*'], isSerial: true },
  { name: 'regions', files: ['test/crash/{regions,disasters}*', 'src/alerts/**'], isSerial: true },
  { name: 'recovery', files: ['{src,test}/recovery/**'] },
  { name: 'mandate-model', files: ['test/mandates/model.crash.*'], shards: 3 },
  { name: 'mandates', files: ['{src,test}/mandates/**'] },
  { name: 'quorum', files: ['src/{quorum,orders,signed-pdf}/**'] },
  { name: 'pipeline-runs', files: ['src/pipelines/pipelines.crash.*'], shards: 2 },
  { name: 'pipeline-input', files: ['src/pipelines/input-order.crash.*'] },
  { name: 'pipelines', files: ['src/pipelines/**'] },
  { name: 'lake', files: ['src/lake/**'] },
  { name: 'loads', files: ['src/{load,consolidate}/**'] },
  { name: 'migrate', files: ['src/migrate/**'] },
  { name: 'privacy', files: ['src/privacy/**'] },
  { name: 'models', files: ['src/models/**'] },
  { name: 'transforms', files: ['src/transforms/**'] },
  { name: 'portal', files: ['portal/**'] },
  { name: 'processes', files: ['test/{crash,e2e}/**'] },
  { name: 'guarantees', files: ['test/guarantees/**'] },
  { name: 'other', files: ['**'] },
];

const peerGroups: Group[] = [
  {
    name: 'image',
    files: ['test/deploy/production.*'],
    apart: { name: 'image-upgrade', title: 'an installation of' },
  },
  { name: 'deploy', files: ['test/deploy/**', 'test/recovery/own-backups.*'], isSerial: true },
  { name: 'failover', files: ['test/recovery/**'], isSerial: true },
  { name: 'benchmarks', files: ['bench/**'], shards: 4 },
  {
    name: 'cluster',
    files: ['src/lake/cluster/**'],
    apart: { name: 'athena', title: 'a stand-in of Athena' },
  },
  {
    name: 'translation',
    files: ['src/lake/sql-models/**'],
    apart: { name: 'translation-476', title: 'Trino 476' },
  },
  {
    name: 'engines',
    files: ['**/{*trino*,engines,views,quality,gold,spark,partitions,replace-by}.peers.*'],
    isSerial: true,
  },
  { name: 'servers', files: ['**/{kafka*,keycloak,superset,dynamodb-local}.peers.*'], isSerial: true },
  { name: 'terraform', files: ['test/infra/**'] },
  { name: 'aws', files: ['test/e2e/aws*'] },
  { name: 'api', files: ['test/e2e/**'], isSerial: true },
  { name: 'other', files: ['**'] },
];

const npm = (script: string, ...args: string[]): string[] => ['npm', 'run', script, '--', ...args];

const onlyTitles = (job: Job, titles: string): Job => ({
  ...job,
  titles,
  command: [...job.command, '-t', titles],
});

/** A pattern for the titles that do not contain `text`. */
const without = (text: string): string => `^(?!.*${text})`;

const jobsOfGroup = (suite: string, { name, shards, isSerial, apart }: Group, files: string[]): Job[] => {
  const options = isSerial ? ['--no-file-parallelism'] : [];
  const job = { name: `${suite}-${name}`, command: npm(`test:${suite}`, ...files, ...options) };

  if (apart)
    return [
      onlyTitles(job, without(apart.title)),
      onlyTitles({ ...job, name: `${suite}-${apart.name}` }, apart.title),
    ];
  if (!shards) return [job];

  return Array.from({ length: shards }, (_, at) => ({
    ...job,
    name: `${job.name}-${at + 1}`,
    env: { LASTRO_TEST_SHARD: `${at + 1}/${shards}` },
  }));
};

const jobsOfSuite = (suite: string, groups: Group[]): Job[] => {
  const filesByGroup = Map.groupBy(suiteNamed(suite).files.sort(), (path) =>
    groups.find(({ files }) => files.some((glob) => matchesGlob(path, glob))),
  );

  return groups.flatMap((group) => {
    const files = filesByGroup.get(group);
    if (!files) throw new Error(`the job ${suite}-${group.name} has no test files`);

    return jobsOfGroup(suite, group, files);
  });
};

const upgradeJobs = (): Job[] =>
  [...Map.groupBy(Object.keys(scenarios), (name) => scenarios[name].version)].map(([version, names]) => ({
    name: `upgrade-${version}`,
    command: npm('test:upgrade', ...names),
  }));

const busyTitle = 'on a busy machine';

const soakJobs: Job[] = [
  onlyTitles({ name: 'soak-busy', command: npm('test:soak'), env: { LASTRO_SOAK_MINUTES: '28' } }, busyTitle),
  onlyTitles({ name: 'soak-outages', command: npm('test:soak') }, without(busyTitle)),
];

const gitInstallJob: Job = onlyTitles(
  {
    name: 'package-git',
    command: npm('test:package', 'first-decision'),
    env: { LASTRO_TEST_GIT_INSTALL: 'true' },
  },
  'from a git URL',
);

/** The files that `.ci/run` leaves out when it runs all stages on one machine, unless a crash job runs them whole. */
const extendedJob = (suite: string): Job => {
  const ofCrashJobs = new Set(suiteNamed('crash').files);
  const files = partOf(suiteNamed(suite), 'extended').files.filter((path) => !ofCrashJobs.has(path));

  return { name: `extended-${suite}`, command: npm(`test:${suite}`, ...files) };
};

export const releaseJobs = (): Job[] => [
  gitInstallJob,
  extendedJob('slow'),
  extendedJob('package'),
  ...upgradeJobs(),
  { name: 'long', command: npm('test:long') },
  ...jobsOfSuite('crash', crashGroups),
  ...jobsOfSuite('peers', peerGroups),
  ...soakJobs,
];
