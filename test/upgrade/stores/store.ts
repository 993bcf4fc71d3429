import type { Lastro, Site } from '../driver.ts';
import type { Version } from '../releases.ts';

/**
 * One kind of stored data. A past release fills it, and this checkout reads it and writes to it once more. `Kept` is
 * what the old release stored, such as ids and signed content, and never the shape of its output.
 */
export type Store<Kept = void> = {
  /** The first release that stores this kind of data. */
  readonly since: Version;
  /** Whether its steps run beside `lastro up`. The others run first, so that no worker takes their work. */
  readonly isServed?: true;
  /** Writes definitions and settings, and starts servers that last through the upgrade. */
  readonly prepare?: (site: Site, stack: AsyncDisposableStack) => void | Promise<void>;
  readonly fill: (old: Lastro, version: Version) => Promise<Kept>;
  /** Asserts that the stored values are whole and still mean the same. */
  readonly read: (current: Lastro, kept: Kept, version: Version) => Promise<void>;
  /** Stores more, and asserts the result. */
  readonly write: (current: Lastro, kept: Kept, version: Version) => Promise<void>;
};
