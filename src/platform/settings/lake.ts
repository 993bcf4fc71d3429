import { z } from 'zod';
import { isTimeZone } from '../../shared/zones.ts';
import { byteSize, count, type Topic, url } from '../setting-schemas.ts';

export const lakeTopic = {
  title: 'Lake and SQL',
  settings: {
    LAKE_CATALOG: {
      about:
        'Iceberg catalog: `jdbc` (PostgreSQL), `jdbc+glue` (PostgreSQL, with each commit published to AWS Glue) or `glue` (Glue only, for reading and maintenance; commands that commit together with PostgreSQL are refused).',
      schema: z.enum(['jdbc', 'jdbc+glue', 'glue']).default('jdbc'),
    },
    LAKE_POLICIES: {
      about:
        'Policy file that controls access to tables, rows and columns; see `docs/data/access.md`. Default: the built-in policies.',
      schema: z.string().optional(),
    },
    LAKE_DEFAULT_READERS: {
      about:
        'Who reads a table whose definition declares no `readers`. Only `admin` is accepted: to open a table, declare its `readers`.',
      schema: z
        .enum(['admin'], {
          error: 'expected admin. To open a table, declare its readers; see docs/data/access.md',
        })
        .default('admin'),
    },
    LAKE_MEMORY: {
      about:
        "Max memory of DuckDB in one lake job (a merge, a SQL model, a compaction); larger work spills to disk. Default: a fifth of the machine's or container's memory, at least 400MB.",
      schema: byteSize.optional(),
    },
    LAKE_THREADS: {
      about:
        'DuckDB threads in one lake job. Default: one per core, and at most one per 200MB of LAKE_MEMORY.',
      schema: count(1, 256).optional(),
    },
    LAKE_SPILL: {
      about:
        'Max disk space that one lake job spills to, under LASTRO_HOME. Default: half of the free space.',
      schema: byteSize.optional(),
    },
    LAKE_CACHE: {
      about:
        "Max disk space for one job's or SQL engine's copies of files on S3, under LASTRO_HOME; see `docs/reference/lake.md`.",
      schema: byteSize.default('22GB'),
    },
    DUCKDB_EXTENSIONS: {
      about:
        "DuckDB's extension directory, which `lastro extension install` fills. Default: `extensions` in LASTRO_HOME.",
      schema: z.string().optional(),
    },
    LAKE_ASSISTANTS: {
      about:
        'Max number of other workers that share one large consolidation, or the typing of one large pipeline run. Each needs as much memory as the run itself.',
      schema: count(0, 64).default(0),
    },
    SQL_API_SECONDS: {
      about: 'Timeout of a query sent to the API, in seconds.',
      schema: count(1, 900).default(30),
    },
    LASTRO_ZONE: {
      about:
        'Time zone in which SQL cuts days and reads times without an offset, unless it names one. Default: `America/Sao_Paulo`. A change rebuilds the derived tables that depend on it.',
      schema: z
        .string()
        .refine(isTimeZone, 'expected a time zone such as America/Sao_Paulo or UTC')
        .optional(),
    },
    SQL_ENGINE: {
      about: 'Engine that runs SQL over the lake.',
      schema: z.enum(['duckdb', 'trino', 'athena']).default('duckdb'),
    },
    SQL_MEMORY: { about: 'Max memory of one DuckDB query.', schema: byteSize.default('800MB') },
    SQL_TEMPORARY: {
      about: 'Max temporary disk space of one DuckDB query.',
      schema: byteSize.default('10GB'),
    },
    TRANSFORM_ENGINE: {
      about:
        'Engine that runs SQL models, silver merges and compaction, and writes their files; Lastro commits them. `athena` requires LAKE_CATALOG=jdbc+glue. See `docs/data/engines.md`.',
      schema: z.enum(['duckdb', 'trino', 'athena']).default('duckdb'),
    },
    TRINO_URL: {
      about:
        'URL of Trino, if SQL_ENGINE, TRANSFORM_ENGINE or REPORT_ENGINE is `trino`: `https://trino.example:8443`.',
      schema: url('http', 'https').optional(),
    },
    TRINO_USER: { about: 'Trino user.', schema: z.string().default('lastro') },
    TRINO_PASSWORD: {
      about: 'Trino password; sent over https only.',
      schema: z.string().optional(),
      secret: true,
    },
    TRINO_TOKEN: {
      about: 'Bearer token for Trino, such as a JWT; sent over https only. Ignored if TRINO_PASSWORD is set.',
      schema: z.string().optional(),
      secret: true,
    },
    TRINO_CATALOG: { about: 'Trino catalog that contains the lake.', schema: z.string().default('lake') },
    ATHENA_WORKGROUP: { about: 'Athena workgroup.', schema: z.string().default('primary') },
    ATHENA_CATALOG: { about: 'Athena data catalog.', schema: z.string().default('AwsDataCatalog') },
    ATHENA_OUTPUT: {
      about: "Location of Athena's query results. Default: that of the workgroup.",
      schema: url('s3').optional(),
    },
  },
} as const satisfies Topic;
