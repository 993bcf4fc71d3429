/** Finds the adapters, and the parts of the partners' connections, that have no effect. */
import type { DefinitionWarning } from '../platform/cli/definition-warnings.ts';
import type { Config } from '../platform/config.ts';
import { connectionsOf } from '../platform/connections/connections.ts';
import { type PartnerAdapter, partnerOf } from './adapters/adapter.ts';
import { isLacking } from './adapters/lacking.ts';
import { loadAdapterFiles } from './adapters/load.ts';
import { partnerConnections } from './connection.ts';
import { partnerNames } from './contract.ts';

export const partnerConnectionWarnings = (config: Config): string[] => {
  const { partners } = connectionsOf(config);

  return partnerNames.flatMap((name) => {
    if (partners[name] && config.MANDATES_SERVE?.includes(name)) {
      return `partners.${name} is not used for new orders, because MANDATES_SERVE lists it; remove it from one of them`;
    }

    return (partners[name]?.lacks ?? [])
      .filter((operation) => partnerOf[operation] !== name)
      .map(
        (operation) =>
          `partners.${name}.lacks: ${operation} is an operation of ${partnerOf[operation]}; move it there`,
      );
  });
};

const whyUnused = (config: Config, { operation }: PartnerAdapter): string[] => {
  const unused = `the adapter for ${operation} is not used, because`;
  if (config.MANDATES_SERVE?.includes(partnerOf[operation])) {
    return [`${unused} MANDATES_SERVE lists ${partnerOf[operation]}`];
  }

  return isLacking(partnerConnections(config), operation)
    ? [`${unused} its connection lists it under lacks`]
    : [];
};

/** @throws ExpectedError if the connections file is invalid */
export const adapterWarnings = async (config: Config): Promise<DefinitionWarning[]> => {
  const files = (await loadAdapterFiles(config.LASTRO_PARTNERS)).filter((each) => 'declared' in each);
  const loaded = new Set(
    files.flatMap(({ declared }) => [declared].flat().map(({ operation }) => operation)),
  );

  return files.flatMap(({ file, declared, otherExports }) => {
    const adapters = [declared].flat();
    const ignored = otherExports.filter((other) =>
      [other.declared].flat().some(({ operation }) => !loaded.has(operation)),
    );

    return [
      ...(adapters.length === 0 ? ['its default export is an empty list, so it defines no adapter'] : []),
      ...ignored.map(
        ({ name }) => `the export ${name} is not loaded; make the default export a list that has it`,
      ),
      ...adapters.flatMap((adapter) => [...(adapter.warnings ?? []), ...whyUnused(config, adapter)]),
    ].map((text) => ({ file, text }));
  });
};
