/** Warnings about the files beside domains, and the descriptions of gold tables. */
import { resolve } from 'node:path';
import { type Consolidation, currentFolder, type Domain, domainsOf } from '../../consolidate/consolidate.ts';
import { builtHashes, currentSchema, findReadableTable } from '../../lake/lake.ts';
import { goldHash, goldTable } from '../../pipelines/pipelines.ts';
import { type DefinitionWarning, unlessInvalid } from '../../platform/cli/definition-warnings.ts';
import { nearest } from '../../shared/edit-distance.ts';
import type { WarningContext, WarningSource } from './context.ts';
import { notLoadedText, visibleFiles } from './files.ts';
import { describedColumnMissingNotice, domainFileIgnoredNotice } from './notices.ts';

/** Says why a file in a folder of domains is ignored, if it is. */
const whyIgnored = (path: string, domains: readonly Domain[]): string | undefined => {
  if (/\.sql$/i.test(path) && path.includes('/')) {
    return notLoadedText;
  }

  const name = /^([^/]+)\.schema\.json$/.exec(path)?.[1];
  const domain = domains.find((each) => each.name === name);
  if (name === undefined || domain?.fault || domain?.parsed?.feedback) {
    return undefined;
  }

  const meant = nearest(
    name,
    domains.map((each) => each.name),
  );
  return domain
    ? `it describes Kafka feedback, which ${name}.sql does not send; add \`-- feedback: changes\` there, or remove this file`
    : `there is no ${name}.sql; ${meant ? `did you mean ${meant}.schema.json?` : 'remove this file'}`;
};

const domainWarnings = async (
  context: WarningContext,
  consolidation: Consolidation,
): Promise<DefinitionWarning[]> => {
  const { domains: stored } = consolidation.input;
  const domains = await unlessInvalid(() => domainsOf(consolidation));
  if (stored === undefined || !domains) {
    return [];
  }

  // A subfolder or a file may be the schemas or the domains of a consolidation.
  const folder = currentFolder(stored);
  const otherPlaces = context.consolidations
    .flatMap(({ input }) => [input.schema ?? [], input.domains ?? []].flat().map(currentFolder))
    .filter((place) => place.startsWith(`${folder}/`));
  const isSchemaFolder =
    consolidation.input.schema !== undefined && currentFolder(consolidation.input.schema) === folder;

  return (await visibleFiles(folder)).flatMap((path) => {
    const file = resolve(folder, path);
    const isUsed =
      otherPlaces.some((place) => `${file}/`.startsWith(`${place}/`)) ||
      (isSchemaFolder && path.endsWith('.json'));
    const reason = isUsed ? undefined : whyIgnored(path, domains);
    return reason === undefined ? [] : { file, notice: domainFileIgnoredNotice({ reason }) };
  });
};

export const domainFiles: WarningSource = async (context) =>
  (await Array.fromAsync(context.consolidations, (each) => domainWarnings(context, each))).flat();

/** A gold table's columns are known once it has been built from its present SQL. */
export const describedColumns: WarningSource = async ({ pipelines, stored }) => {
  const described = pipelines.listed.flatMap(({ pipeline, file, own }) =>
    (pipeline.gold ?? [])
      .filter(({ columns }) => own && columns)
      .map((gold) => ({ file, gold, table: goldTable(gold.name) })),
  );
  if (!stored || described.length === 0) {
    return [];
  }

  const built = await builtHashes(
    stored.pool,
    described.map(({ table }) => table),
  );
  const warnings: DefinitionWarning[] = [];
  for (const { file, gold, table } of described) {
    const found = built.get(table) === goldHash(gold) ? await findReadableTable(stored.lake, table) : null;
    const names = found ? currentSchema(found.metadata).fields.map(({ name }) => name) : undefined;

    for (const name of Object.keys(gold.columns ?? {}).filter((each) => names && !names.includes(each))) {
      const meant = nearest(name, names ?? []);
      const advice = meant ? `did you mean ${meant}?` : 'remove its entry';
      warnings.push({ file, notice: describedColumnMissingNotice({ table, name, advice }) });
    }
  }
  return warnings;
};
