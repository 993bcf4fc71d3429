import { z } from 'zod';
import type { Db } from '../postgres/pool.ts';
import { Problem } from './problem.ts';

/** The members of staff to whom work can be handed. Owning work grants no permission. */

export const colleagueSchema = z.object({ id: z.string(), name: z.string().nullable() });

export const colleaguesSchema = z
  .object({ items: z.array(colleagueSchema) })
  .meta({ title: 'Colleagues', examples: [{ items: [{ id: 'ana', name: 'Ana Moreira' }] }] });

type Colleague = z.output<typeof colleagueSchema>;

/** The scope that a piece of work needs, and its area if it has one. */
type Work = { scope: string; areaId?: string };

const activeDays = 90;

/** Lists the staff who could do the work when they last signed in to the portal, within the last 90 days. */
export const listColleagues = async (db: Db, { scope, areaId }: Work): Promise<Colleague[]> => {
  const { rows } = await db.query<Colleague>(
    `SELECT usuario_id AS id, nome AS name FROM usuarios_portal
     WHERE staff_scopes && ARRAY[$1, 'admin'] AND ($2::text IS NULL OR staff_areas && ARRAY[$2, '*'])
       AND ultima_entrada > now() - interval '${activeDays} days'
     ORDER BY nome, usuario_id`,
    [scope, areaId ?? null],
  );
  return rows;
};

/** @throws Problem `validation-failed` if the work cannot be handed to this person */
export const requireColleague = async (db: Db, work: Work, id: string): Promise<void> => {
  if ((await listColleagues(db, work)).some((colleague) => colleague.id === id)) return;

  const message = `expected a person with ${work.scope} who has signed in to the portal in the last ${activeDays} days`;
  throw new Problem('validation-failed', 'The work cannot be handed to this person.', {
    violations: [{ pointer: '/owner', message }],
  });
};
