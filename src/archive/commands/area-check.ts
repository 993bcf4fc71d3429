import type { Lake } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { defineNotice, type Notice } from '../../shared/notice.ts';
import { readDocument } from '../../shared/written/document.ts';
import { findChangedOrder } from '../erasure/changed-orders.ts';

type Deps = { readonly db: Db; readonly lake: Lake };

const maxListed = 10;

/** The areas that have an order or a record. */
const knownAreas = async (db: Db): Promise<string[]> => {
  const { rows } = await db.query<{ id: string }>(
    `SELECT area_id AS id FROM areas UNION SELECT area_id FROM archive_batches
     UNION SELECT chave COLLATE "default" FROM mandatos WHERE tipo = 'areas' ORDER BY 1`,
  );
  return rows.map(({ id }) => id);
};

const unknownAreaNotice = defineNotice({
  code: 'archive.unknown_area',
  harmlessBecause:
    "The rule is stored as the user gave it, since an area may be protected before its first order, and no other area's rule changes.",
  message: ({ id, areas, consequence }: { id: string; areas: readonly string[]; consequence: string }) => {
    const listed = [...areas.slice(0, maxListed), ...(areas.length > maxListed ? ['…'] : [])];
    return `neither the desk nor the archive has an order of area ${id}, so ${consequence}. Known areas: ${listed.join(', ') || 'none'}`;
  },
});

const areaOfOrder = async (deps: Deps, orderId: string): Promise<string | undefined> => {
  const { rows } = await deps.db.query<{ area_id: string }>(
    `SELECT area_id FROM envelopes WHERE envelope_id = $1
     UNION SELECT area_id FROM archive_receipts JOIN archive_batches USING (batch_id) WHERE ordem_id = $1`,
    [orderId],
  );
  // A hold can be placed while the object store is unavailable.
  return (rows[0] ?? (await findChangedOrder(deps, orderId).catch(() => undefined)))?.area_id;
};

/** Whether an id is that of a known area, or of an order of the desk or the archive. */
export const kindOfId = async (deps: Deps, id: string): Promise<'area' | 'order' | undefined> => {
  if ((await knownAreas(deps.db)).includes(id)) return 'area';
  return (await areaOfOrder(deps, id)) === undefined ? undefined : 'order';
};

/**
 * Checks the id that a retention period is about to be set on. Returns a warning if it is no known
 * area; an area may be protected before its first order arrives. `commandFor` gives the same command for another id.
 * @throws ExpectedError if the id is an order's, or a CPF or CNPJ
 */
export const checkArea = async (
  deps: Deps,
  id: string,
  commandFor: (areaId: string) => string,
): Promise<Notice | undefined> => {
  const areas = await knownAreas(deps.db);
  if (areas.includes(id)) return undefined;

  const areaId = await areaOfOrder(deps, id);
  if (areaId !== undefined)
    throw new ExpectedError(
      `nothing was changed: ${id} is an order, and a retention period covers a whole area. To protect it with its area, run \`${commandFor(areaId)}\``,
    );
  if (readDocument(id) !== undefined)
    throw new ExpectedError(
      `nothing was changed: that is a CPF or CNPJ, and a retention period covers a whole area. The report \`client-orders\` shows the areas of a customer's orders; for each, run \`${commandFor('AREA')}\``,
    );

  return unknownAreaNotice({ id, areas, consequence: 'this retention period protects no order yet' });
};

/** Returns a warning if an age for archiving is about to be set on an id that is no known area. */
export const checkAgedArea = async (db: Db, id: string): Promise<Notice | undefined> => {
  const areas = await knownAreas(db);
  return areas.includes(id)
    ? undefined
    : unknownAreaNotice({ id, areas, consequence: 'this age applies to no order yet' });
};
