/** A date such as 06/02/2026 under a Portuguese title is guessed to be day first. A later file may disprove the guess. */
import { ExpectedError } from '../../platform/errors.ts';
import type { DateOrder } from '../../shared/written/date.ts';
import type { Selection } from '../reading.ts';
import { columnIn } from '../recipe/recipe.ts';
import { supersededFiles } from '../replacing/select.ts';
import { recordedName } from '../sources/files.ts';
import type { Work } from '../work.ts';
import type { Part } from '../writing/relations.ts';
import type { Delivered } from './deliveries.ts';

type Orders = Record<string, DateOrder>;

const ordersIn = ({ input, names }: Part, areGuessed: boolean): [string, DateOrder][] =>
  ('text' in input ? input.text.columns : []).flatMap(({ dateOrder, isOrderGuessed = false }, at) =>
    dateOrder && isOrderGuessed === areGuessed ? [[names[at] ?? '', dateOrder]] : [],
  );

/** The date orders that a load guessed, by column. Its run records them. */
export const guessedOrders = (parts: readonly Part[]): Orders =>
  Object.fromEntries(parts.flatMap((part) => ordersIn(part, true)));

/** The guesses of the loads whose rows this one neither removes nor reads again. */
const standingGuesses = async (work: Work, { fresh, replacement }: Selection) => {
  const superseded = new Set(supersededFiles(work, replacement));
  const upserted = new Set(work.request.key ? fresh.map(({ name }) => recordedName(name)) : []);
  const staying = work.target.loaded.filter((file) => !superseded.has(file) && !upserted.has(file.name));

  const { rows } = await work.deps.pool.query<{ runId: string; orders: Orders }>(
    `SELECT run_id AS "runId", details -> 'guessedOrders' AS orders FROM runs
     WHERE run_id = ANY ($1) AND details ? 'guessedOrders' ORDER BY seq DESC`,
    [[...new Set(staying.map(({ runId }) => runId))]],
  );
  return rows;
};

const orderText = (order: DateOrder): string => (order === 'dmy' ? 'day first' : 'month first');

/** @throws ExpectedError if a file's dates are in another order than the one that was guessed for other files */
export const checkDateOrders = async (
  work: Work,
  selection: Selection,
  delivered: readonly Delivered[],
): Promise<void> => {
  const { table } = work.request;
  const parts = delivered.map(({ part }) => part);
  const certain = parts.flatMap((part) =>
    ordersIn(part, false)
      .filter(([column]) => columnIn(selection.recipe, column)?.dateOrder === undefined)
      .map(([column, order]) => ({ file: part.input.file.name, column, order })),
  );
  if (certain.length === 0) return;

  const own = guessedOrders(parts);
  const earlier = await standingGuesses(work, selection);

  for (const { file, column, order } of certain) {
    const other = order === 'dmy' ? 'mdy' : 'dmy';
    const found = `${file} has ${column} ${orderText(order)}`;
    if (own[column] === other) {
      throw new ExpectedError(
        `${found}, and the dates of an earlier file can be read in two ways, so nothing was loaded; pass --date-order ${order}`,
        1,
      );
    }

    const runs = earlier.filter(({ orders }) => orders[column] === other).map(({ runId }) => runId);
    if (runs.length > 0) {
      throw new ExpectedError(
        `${found}, but earlier loads guessed ${orderText(other)}, so nothing was loaded. If their files are ${orderText(order)} too, run ${runs.map((runId) => `lastro load rollback ${runId}`).join('; ')}, and load those files again with --date-order ${order}. If the guess was right, run: lastro table alter ${table} --date-order ${column}=${other}`,
        1,
      );
    }
  }
};
