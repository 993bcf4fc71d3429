import { type BrokenFile, type Declared, loadDeclared } from '../../platform/cli/declared-files.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Operation, PartnerAdapter } from './adapter.ts';

/** The adapter of each operation that has one. */
export type Adapters = { readonly [Name in Operation]?: PartnerAdapter<Name> };

const isAdapter = (value: unknown): value is PartnerAdapter =>
  typeof value === 'object' && value !== null && 'kind' in value && value.kind === 'lastro.partner-adapter';

/** Loads each file of a folder. Its default export is an adapter or a list of them. */
export const loadAdapterFiles = async (
  folder: string | undefined,
): Promise<(Declared<PartnerAdapter | PartnerAdapter[]> | BrokenFile)[]> =>
  folder === undefined
    ? []
    : loadDeclared(folder, {
        setting: 'LASTRO_PARTNERS',
        kit: undefined,
        isDeclared: (value): value is PartnerAdapter | PartnerAdapter[] => [value].flat().every(isAdapter),
        expected: 'the result of definePartnerAdapter, or a list of them',
        docs: 'docs/desk/partners.md',
        fresh: true,
      });

/**
 * Loads the adapters of a folder.
 * @throws ExpectedError for any file that cannot be used: skipping it would send the built-in requests to that partner
 */
export const loadAdapters = async (folder: string | undefined): Promise<Adapters> => {
  const files = await loadAdapterFiles(folder);
  const found = new Map<Operation, { adapter: PartnerAdapter; file: string }>();
  for (const each of files) {
    if ('error' in each) throw new ExpectedError(`${each.file}: ${each.error}`);
    for (const adapter of [each.declared].flat()) {
      const other = found.get(adapter.operation);
      if (other)
        throw new ExpectedError(`${each.file}: ${adapter.operation} already has an adapter in ${other.file}`);
      found.set(adapter.operation, { adapter, file: each.file });
    }
  }
  return Object.fromEntries([...found].map(([operation, { adapter }]) => [operation, adapter]));
};
