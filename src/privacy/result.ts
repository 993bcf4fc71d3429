import type { LakeErasure } from '../lake/lake.ts';
import type { MandateErasure } from '../mandates/mandates.ts';
import type { PersonsOrder } from '../orders/orders.ts';
import type { DatabaseFinding } from '../platform/privacy/search.ts';
import type { FinalLoads } from './final-loads.ts';
import type { Leftovers } from './leftovers.ts';
import type { Erased } from './stages.ts';

/** What an erasure removed from each place, and what it left. */
export type ErasureResult = Leftovers & {
  readonly dryRun: boolean;
  readonly desk: { readonly erased: readonly string[]; readonly kept: readonly PersonsOrder[] };
  readonly archive: Erased<'archive'>['archive'];
  readonly mandates: MandateErasure;
  readonly mail: Pick<Erased<'database'>['mail'], 'unsent' | 'sent'>;
  readonly reports: readonly string[];
  readonly texts: Erased<'database'>['freeText'];
  readonly lake: LakeErasure;
  readonly finalLoads: readonly FinalLoads[];
  readonly database: readonly DatabaseFinding[];
  /** Set if DynamoDB was scanned for unarchived orders, and no item was left in doubt. */
  readonly wereUnarchivedOrdersSearched?: boolean;
  /**
   * The table of unarchived orders, if it has incomplete items that may be the person's. That is a
   * doubt, and does not count as remaining data.
   */
  readonly unsearchedOrders?: { readonly place: string; readonly why: string };
};
