/** One empty or damaged file among many does not keep the others from loading. */
import { headOf, sizeOf } from '../../platform/io/source.ts';
import type { SourceFile } from '../inputs/input.ts';
import type { LoadRequest } from '../request.ts';
import { isDamage } from '../sources/damage.ts';
import { BrokenDeliveryError, type HeldBack } from './held-back.ts';
import type { Replacement } from './select.ts';

/** A byte order mark and a line ending are shorter than this. */
const maxBlankBytes = 8;

export const isBlank = async (file: Pick<SourceFile, 'name' | 'path'>): Promise<boolean> =>
  (await sizeOf(file.path)) <= maxBlankBytes && (await headOf(file)).toString().trim() === '';

/** Whether a load goes on without this file. A file that the user named alone fails the load, as any does under `--replace`. */
export const isDispensable = ({ from, replace }: LoadRequest, { name }: Pick<SourceFile, 'name'>): boolean =>
  !replace && !('url' in from) && (from.length > 1 || (from[0] !== name && from[0] !== '-'));

/**
 * Calls `read` for each file, and holds back the damaged ones, each with its whole day under `--replace-by`.
 * @throws BrokenDeliveryError after the last file
 */
export const withoutDamaged = async (
  request: LoadRequest,
  {
    fresh,
    replacement,
  }: { readonly fresh: readonly SourceFile[]; readonly replacement: Replacement | undefined },
  read: (file: SourceFile) => Promise<void>,
): Promise<void> => {
  const heldBack: HeldBack[] = [];

  for (const file of fresh) {
    await read(file).catch((error: unknown) => {
      if (!isDamage(error) || !isDispensable(request, file)) throw error;

      const group = replacement?.groups.find(({ files }) => files.includes(file));
      const files = (group?.files ?? [file]).map(({ name }) => name);
      const reason = group ? error.message : error.message.slice(file.name.length).replace(/^[:,] /, '');
      heldBack.push({ values: group?.values ?? {}, files, reason });
    });
  }
  if (heldBack.length > 0) throw new BrokenDeliveryError(heldBack);
};
