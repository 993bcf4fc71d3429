/** Finds the adapters, and the parts of the partners' connections, that have no effect. */

import type { DefinitionWarning } from '../platform/cli/definition-warnings.ts';
import type { Config } from '../platform/config.ts';
import { connectionsOf } from '../platform/connections/connections.ts';
import { defineNotice, type Notice } from '../shared/notice.ts';
import { type Operation, type PartnerAdapter, partnerOf } from './adapters/adapter.ts';
import { isLacking } from './adapters/lacking.ts';
import { loadAdapterFiles } from './adapters/load.ts';
import { partnerConnections } from './connection.ts';
import { partnerNames } from './contract.ts';

const connectionUnusedNotice = defineNotice({
  code: 'partners.connection_unused',
  harmlessBecause: 'The operator chose the stored mandates for this partner, and they decide.',
  message: ({ name }: { name: string }) =>
    `partners.${name} is not used for new orders, because MANDATES_SERVE lists it; remove it from one of them`,
});

const lacksMisplacedNotice = defineNotice({
  code: 'partners.lacks_misplaced',
  harmlessBecause: 'The operation is still called, and the order waits if the call fails.',
  message: ({ name, operation }: { name: string; operation: Operation }) =>
    `partners.${name}.lacks: ${operation} is an operation of ${partnerOf[operation]}; move it there`,
});

export const partnerConnectionWarnings = (config: Config): Notice[] => {
  const { partners } = connectionsOf(config);

  return partnerNames.flatMap((name) => {
    if (partners[name] && config.MANDATES_SERVE?.includes(name)) {
      return connectionUnusedNotice({ name });
    }

    return (partners[name]?.lacks ?? [])
      .filter((operation) => partnerOf[operation] !== name)
      .map((operation) => lacksMisplacedNotice({ name, operation }));
  });
};

const adapterReplacedNotice = defineNotice({
  code: 'partners.adapter_replaced',
  harmlessBecause: 'The operator chose the stored mandates for this partner, and they decide.',
  message: ({ operation }: { operation: Operation }) =>
    `the adapter for ${operation} is not used, because MANDATES_SERVE lists ${partnerOf[operation]}`,
});

const adapterLackingNotice = defineNotice({
  code: 'partners.adapter_lacking',
  harmlessBecause: 'The operator declared that the partner lacks this operation.',
  message: ({ operation }: { operation: Operation }) =>
    `the adapter for ${operation} is not used, because its connection lists it under lacks`,
});

const whyUnused = (config: Config, { operation }: PartnerAdapter): Notice[] => {
  if (config.MANDATES_SERVE?.includes(partnerOf[operation])) {
    return [adapterReplacedNotice({ operation })];
  }

  return isLacking(partnerConnections(config), operation) ? [adapterLackingNotice({ operation })] : [];
};

const noAdapterNotice = defineNotice({
  code: 'partners.no_adapter',
  harmlessBecause: 'The built-in protocol is used, and an order waits if the partner does not speak it.',
  message: () => 'its default export is an empty list, so it defines no adapter',
});

const exportNotLoadedNotice = defineNotice({
  code: 'partners.export_not_loaded',
  harmlessBecause: 'The built-in protocol is used, and an order waits if the partner does not speak it.',
  message: ({ name }: { name: string }) =>
    `the export ${name} is not loaded; make the default export a list that has it`,
});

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
      ...(adapters.length === 0 ? [noAdapterNotice()] : []),
      ...ignored.map(({ name }) => exportNotLoadedNotice({ name })),
      ...adapters.flatMap((adapter) => [...(adapter.warnings ?? []), ...whyUnused(config, adapter)]),
    ].map((notice) => ({ file, notice }));
  });
};
