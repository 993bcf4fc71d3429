import { z } from 'zod';
import { transaction } from '../postgres/pool.ts';
import type { Journal } from './journal.ts';
import { type Backlog, entriesOf } from './replay.ts';
import type { Undone } from './undone.ts';

const rotation = z.object({ name: z.string(), fingerprints: z.array(z.string()), registeredAt: z.string() });

/**
 * After a database restore, reapplies the latest journalled rotation of each installation secret, unless the
 * database already has a later one. It restores the fingerprints by which a process checks at start-up that
 * it has a valid value of the secret.
 */
export const replayRotations = async ({ db }: Journal, backlog: Backlog): Promise<Undone[]> => {
  const newest = new Map(entriesOf(backlog, 'secret.rotation', rotation).map((entry) => [entry.name, entry]));
  for (const { name, fingerprints, registeredAt } of newest.values())
    await transaction(db, async (tx) => {
      await tx.query('LOCK TABLE segredos_instalacao IN SHARE ROW EXCLUSIVE MODE');
      const later = await tx.query(
        'SELECT FROM segredos_instalacao WHERE nome = $1 AND registrada_em >= $2',
        [name, registeredAt],
      );
      if (later.rowCount) return;
      await tx.query('DELETE FROM segredos_instalacao WHERE nome = $1', [name]);
      await tx.query(
        'INSERT INTO segredos_instalacao (nome, impressao, registrada_em) SELECT $1, unnest($2::text[]), $3',
        [name, fingerprints, registeredAt],
      );
    });
  return [...newest.values()].map(({ name, at }) => ({
    area: null,
    kind: 'secret',
    id: name,
    at,
    reapplied: true,
    text: 'rotated; a process with the earlier value does not start',
  }));
};
