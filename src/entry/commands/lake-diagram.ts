/** `lastro pipeline lineage --mermaid` */

import { buildDiagram, type Diagram, mermaidText, readDiagram } from '../../flows/flows.ts';
import { openConfiguredLake } from '../../lake/lake.ts';
import { loadPipelines } from '../../pipelines/pipelines.ts';
import { offlineGraph } from '../../plans/plans.ts';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { formatBrokenFile } from '../../platform/cli/declared-files.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { hasEmbeddedDatabase } from '../../recovery/recovery.ts';
import { around } from '../../shared/diagram.ts';
import { printNotices } from '../../shared/notice.ts';

/** Without an installation, as in a pull request's checks, the diagram has only what the files define. */
const loadDiagram = async (context: CliContext, name: string | undefined): Promise<Diagram> => {
  const config = context.config();
  const notice = printNotices(context.stderr);
  const { listed, broken } = await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME);
  for (const file of broken) context.stderr.write(`${formatBrokenFile(file)}\n`);

  if (config.DATABASE_URL || hasEmbeddedDatabase(config.LASTRO_HOME)) {
    const db = await context.postgres();
    return withOpened(openConfiguredLake({ config, pool: db }), ({ lake }) =>
      readDiagram({ db, lake, config, clock: lake.clock, notice, hasUnusedPipelines: name !== undefined }),
    );
  }

  const shown = listed.filter(({ own }) => own || name !== undefined).map(({ pipeline }) => pipeline);
  await using session = await openDuckDb({ threads: 1 });
  return buildDiagram(await offlineGraph(config, session, shown));
};

/** Prints the whole lake, or one table or pipeline with everything upstream and downstream of it. */
export const mermaidCommand = async (
  context: CliContext,
  name: string | undefined,
  { json }: { json?: boolean },
): Promise<void> => {
  const all = await loadDiagram(context, name);
  const named = all
    .filter(({ id }) => name !== undefined && (id === name || id === `silver.${name}`))
    .map(({ id }) => id);
  if (name !== undefined && named.length === 0) {
    throw new ExpectedError(
      `expected a pipeline, or a table that is loaded, derived or read, found ${name}; without a name, all are shown`,
    );
  }

  const nodes = name === undefined ? all : around(all, named);
  const mermaid = mermaidText(nodes, named);
  await writeOutput(context, json, { nodes, mermaid }, mermaid);
};
