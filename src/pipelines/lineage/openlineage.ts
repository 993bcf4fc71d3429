import { createHash } from 'node:crypto';
import { maskText } from '../../shared/mask.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { baseOf } from '../extract/page-reader.ts';
import type { Dataset } from './pipeline-lineage.ts';

/** Version 2-0-2 of the specification; each facet has a version of its own. */
const spec = 'https://openlineage.io/spec';
const producer = 'urn:lastro';

type Facet = { readonly _producer: string; readonly _schemaURL: string; readonly [key: string]: unknown };

const facet = (schema: string, body: Record<string, unknown>): Facet => ({
  _producer: producer,
  _schemaURL: `${spec}/facets/${schema}.json#/$defs/${schema.split('/')[1]}`,
  ...body,
});

/** OpenLineage facets (blocks of metadata) by name. Undefined ones are omitted from the JSON. */
type Facets = Readonly<Record<string, Facet | undefined>>;

type EventDataset = {
  readonly namespace: string;
  readonly name: string;
  readonly facets: Facets;
  readonly outputFacets?: Facets;
};

/** https://openlineage.io/spec/2-0-2/OpenLineage.json#/$defs/RunEvent */
export type RunEvent = {
  readonly eventType: 'START' | 'COMPLETE' | 'FAIL' | 'ABORT';
  readonly eventTime: string;
  readonly producer: string;
  readonly schemaURL: string;
  readonly run: { readonly runId: string; readonly facets: Facets };
  readonly job: { readonly namespace: string; readonly name: string; readonly facets: Facets };
  readonly inputs: readonly EventDataset[];
  readonly outputs: readonly EventDataset[];
};

/** Where other systems find the datasets: the lake's location, and each source's host. */
export type Locations = {
  readonly lake: string;
  readonly addressOf: (pipeline: string) => string | undefined;
};

/**
 * Returns the locations of the lake and of each pipeline's source. An HTTP source's location is its URL,
 * after any override from the environment.
 */
export const locationsOf = (
  lake: string,
  pipelines: readonly Pipeline[],
  env: NodeJS.ProcessEnv,
): Locations => ({
  lake,
  addressOf: (name) => {
    const source = pipelines.find((pipeline) => pipeline.name === name)?.source;
    return source?.kind === 'http' ? `${baseOf(source, env)}${source.path.split('?')[0]}` : source?.name;
  },
});

/** Derives a version 8 UUID from a text, so that all events of a run share one id. */
export const runUuid = (text: string): string => {
  const hex = createHash('sha256').update(text).digest('hex');
  const variant = ((Number.parseInt(hex.slice(16, 18), 16) & 0x3f) | 0x80).toString(16);
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-${variant}${hex.slice(18, 20)}-${hex.slice(20, 32)}`;
};

/**
 * Returns a dataset's OpenLineage namespace and name: host and path for a source, lake location and name for
 * a table.
 */
const placeOf = (dataset: Dataset, places: Locations): { namespace: string; name: string } => {
  if (dataset.layer !== 'source') return { namespace: places.lake, name: dataset.name };
  const address = places.addressOf(dataset.pipeline) ?? dataset.address ?? dataset.name;
  if (!URL.canParse(address)) return { namespace: 'lastro', name: dataset.name };
  const url = new URL(address);
  return { namespace: `${url.protocol}//${url.host}`, name: decodeURI(url.pathname) };
};

const isUri = (text: string): boolean => URL.canParse(text) && !/[{}\s]/.test(text);

const commonFacets = (dataset: Dataset, places: Locations): Facets => {
  const { namespace } = placeOf(dataset, places);
  return {
    schema: facet('1-1-1/SchemaDatasetFacet', {
      fields: dataset.fields.map(({ name, type, doc }) => ({ name, type, description: doc })),
    }),
    dataSource: facet('1-0-1/DatasourceDatasetFacet', {
      name: namespace,
      uri: isUri(namespace) ? namespace : undefined,
    }),
  };
};

const columnLineage = (dataset: Dataset, all: readonly Dataset[], places: Locations): Facet => {
  const placed = (table: string): { namespace: string; name: string } => {
    const found = all.find((each) => each.name === table);
    return found ? placeOf(found, places) : { namespace: places.lake, name: table };
  };
  return facet('1-2-0/ColumnLineageDatasetFacet', {
    fields: Object.fromEntries(
      dataset.fields
        .filter(({ origins }) => origins.length > 0)
        .map(({ name, origins }) => [
          name,
          {
            inputFields: origins.map(({ table, column, derivation }) => ({
              ...placed(table),
              field: column,
              transformations: [{ type: 'DIRECT', subtype: derivation, description: '', masking: false }],
            })),
          },
        ]),
    ),
    dataset: dataset.influences.map(({ table, column, influence }) => ({
      ...placed(table),
      field: column,
      transformations: [{ type: 'INDIRECT', subtype: influence, description: '', masking: false }],
    })),
  });
};

/** One execution of a pipeline step, which produces one bronze, silver or gold dataset. */
export type StepRun = {
  readonly eventType: RunEvent['eventType'];
  readonly at: Date;
  /** Id of the pipeline run, shared by all its steps. */
  readonly runId: string;
  readonly output: Dataset;
  readonly rows?: number;
  readonly error?: string;
};

/**
 * Builds the OpenLineage event of a step. The job is named after its output dataset
 * (`bcb_sgs.silver.bcb_sgs`). Inputs and outputs carry schema and data source facets, and the output also its
 * column lineage.
 */
export const runEvent = (step: StepRun, all: readonly Dataset[], places: Locations): RunEvent => {
  const { output, runId } = step;
  const inputs = output.reads.flatMap((name) => all.filter((each) => each.name === name));
  const toDataset = (dataset: Dataset): EventDataset => ({
    ...placeOf(dataset, places),
    facets: commonFacets(dataset, places),
  });
  const made = toDataset(output);
  return {
    eventType: step.eventType,
    eventTime: step.at.toISOString(),
    producer,
    schemaURL: `${spec}/2-0-2/OpenLineage.json#/$defs/RunEvent`,
    run: {
      runId: runUuid(`${runId} ${output.name}`),
      facets: {
        errorMessage:
          step.error === undefined
            ? undefined
            : facet('1-0-1/ErrorMessageRunFacet', {
                // Mask personal data in the error message: it may quote an API response, and an external
                // system stores it.
                message: maskText(step.error),
                programmingLanguage: 'TypeScript',
              }),
      },
    },
    job: {
      namespace: 'lastro',
      name: `${output.pipeline}.${output.name}`,
      facets: {
        jobType: facet('2-0-3/JobTypeJobFacet', {
          processingType: 'BATCH',
          integration: 'LASTRO',
          jobType: output.layer.toUpperCase(),
        }),
        sql: output.sql === undefined ? undefined : facet('1-1-0/SQLJobFacet', { query: output.sql }),
      },
    },
    inputs: inputs.map(toDataset),
    outputs: [
      {
        ...made,
        facets: { ...made.facets, columnLineage: columnLineage(output, all, places) },
        outputFacets:
          step.rows === undefined
            ? undefined
            : {
                outputStatistics: facet('1-0-2/OutputStatisticsOutputDatasetFacet', { rowCount: step.rows }),
              },
      },
    ],
  };
};
