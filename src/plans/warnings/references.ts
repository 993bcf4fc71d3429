/** Warnings about alert routes and access policies that match nothing. */
import { configuredRules, matcherWarnings, parseRoutes } from '../../alerts/alerts.ts';
import { quarantineTable } from '../../consolidate/consolidate.ts';
import {
  builtInTables,
  configuredPolicies,
  formatTableName,
  listTables,
  unmatchedEntries,
} from '../../lake/lake.ts';
import { pipelineTables } from '../../pipelines/pipelines.ts';
import { readTextFile } from '../../platform/io/text-file.ts';
import { nearest } from '../../shared/edit-distance.ts';
import { readFamilies } from '../../transforms/transforms.ts';
import type { WarningContext, WarningSource } from './context.ts';
import { policyUnmatchedNotice } from './notices.ts';

/** Returns the tables and views that exist or are declared. Without the lake they are unknown, since loads make tables too. */
const knownTables = async (context: WarningContext): Promise<string[] | undefined> => {
  const { stored, pipelines, consolidations } = context;
  if (!stored) {
    return undefined;
  }

  const families = await readFamilies({ ...context, pool: stored.pool });
  return [
    ...(await listTables(stored.lake)).map(formatTableName),
    ...((await stored.lake.catalog.views?.()) ?? []).map(({ name }) => name),
    ...(await builtInTables()),
    ...families.flatMap(({ declarations }) => declarations.map(({ table }) => table)),
    ...pipelines.listed.flatMap(({ pipeline }) => pipelineTables(pipeline.name)),
    ...consolidations.map(({ input }) => quarantineTable(input.table)),
  ];
};

export const routeLabels: WarningSource = async (context) => {
  const file = context.config.ALERT_ROUTES;
  const text = file === undefined ? undefined : await readTextFile(file).catch(() => undefined);
  if (file === undefined || text === undefined) {
    return [];
  }

  const { rules } = await configuredRules(context.config);
  return matcherWarnings(rules, parseRoutes(text, file), await knownTables(context)).map((notice) => ({
    file,
    notice,
  }));
};

export const policyEntries: WarningSource = async (context) => {
  const file = context.config.LAKE_POLICIES;
  const tables = file === undefined ? undefined : await knownTables(context);
  if (file === undefined || !tables) {
    return [];
  }

  return unmatchedEntries(await configuredPolicies(context.config), tables).map((name) => {
    const meant = nearest(name, tables);
    return {
      file,
      notice: policyUnmatchedNotice({ name, meant }),
    };
  });
};
