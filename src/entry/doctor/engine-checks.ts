import {
  checkEngine,
  type EngineCheck,
  openConfiguredLake,
  openSession,
  QueryError,
  type TableCheck,
} from '../../lake/lake.ts';
import { type CliContext, withOpened } from '../../platform/cli/context.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type Finding, fail, ok, warn } from './finding.ts';

type NamedFinding = Finding & { name: string };

const guide = 'docs/data/engines.md';

const tableChecks: readonly { name: TableCheck; found: string; advice: string }[] = [
  {
    name: 'new tables',
    found: 'the engine reads a table that was just registered',
    advice: `Check the engine's catalog, and its rights on lastro_work; see ${guide}.`,
  },
  {
    name: 'write.data.path',
    found: "the engine writes into the real table's folder",
    advice: "Lastro cannot commit this engine's work. Check its right to write, or unset TRANSFORM_ENGINE.",
  },
  {
    name: '"$path"',
    found: "the engine shows each row's file",
    advice: 'Compaction on this engine will fail. Compact with TRANSFORM_ENGINE=duckdb.',
  },
  {
    name: 'timestamptz',
    found: 'the engine writes and reads instants',
    advice: 'Merges into silver tables will fail. Run pipelines with TRANSFORM_ENGINE=duckdb.',
  },
];

const findings = ({ tables, constructs, differing }: EngineCheck): NamedFinding[] => {
  const equal = constructs - new Set(differing.map(({ construct }) => construct)).size;
  return [
    ...tableChecks.map(({ name, found, advice }) => ({
      name,
      ...(tables[name] === undefined ? ok(found) : fail(tables[name], advice)),
    })),
    { name: 'translated SQL', ...ok(`${equal} of ${constructs} constructs give DuckDB's values`) },
    ...differing.map(({ construct, sql, expected, found }) => ({
      name: construct,
      ...warn(
        `${sql}: expected ${expected}, found ${found}`,
        'Models that need this construct are not translated.',
      ),
    })),
  ];
};

/** The findings of `lastro doctor --engine`. */
export const engineFindings = async (context: CliContext): Promise<NamedFinding[]> => {
  const config = context.config();
  const pool = await context.postgres();

  return withOpened(openConfiguredLake({ config, pool }), async ({ lake }) => {
    if (!lake.cluster)
      throw new ExpectedError(`--engine needs TRANSFORM_ENGINE=trino or athena; see ${guide}`);

    await using session = await openSession(lake, { temporaryParent: await workFolder(config.LASTRO_HOME) });
    try {
      return findings(await checkEngine({ lake, pool, session, signal: context.signal }, lake.cluster));
    } catch (error) {
      if (!(error instanceof QueryError)) throw error;
      return [
        {
          name: lake.cluster.name,
          ...fail(error.message, `Nothing was stored. Check the settings in ${guide}.`),
        },
      ];
    }
  });
};
