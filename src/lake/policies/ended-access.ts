import { z } from 'zod';
import { type Backlog, entriesOf } from '../../platform/journal/replay.ts';
import type { Undone } from '../../platform/journal/undone.ts';
import type { Db } from '../../platform/postgres/pool.ts';

const endedEntry = z.object({
  id: z.string(),
  table: z.string(),
  state: z.enum(['encerrado', 'recusado']).default('encerrado'),
});

/** Re-applies the revocations and denials of access to personal columns that a restore undid. Idempotent. */
export const replayEndedAccess = async (db: Db, backlog: Backlog): Promise<Undone[]> => {
  const entries = entriesOf(backlog, 'desk.access-ended', endedEntry);
  const undone: Undone[] = [];
  for (const { id, table, state, at } of new Map(
    entries.toReversed().map((entry) => [entry.id, entry]),
  ).values()) {
    const { rowCount } = await db.query(
      `UPDATE acessos_dados SET situacao = $3, decidido_por = 'lastro', decidido_em = $2 WHERE acesso_id = $1`,
      [id, at, state],
    );
    const text = `access ${id} to its personal columns ${state === 'recusado' ? 'denied' : 'ended'}`;
    if (rowCount) undone.push({ area: null, kind: 'readers', id: table, at, reapplied: true, text });
  }
  return undone;
};
