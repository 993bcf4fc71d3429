import { setTimeout as sleep } from 'node:timers/promises';
import type { Db } from '../../platform/postgres/pool.ts';
import type { EventSource } from './event-source.ts';

type Message = {
  mensagem_id: string;
  area_id: string | null;
  tipo: string;
  envelope_id: string;
  corpo: string;
  data_criacao: Date;
  transacao: string;
  sequencia: string;
};

const partition = 'mensagens';
const pageSize = 5_000;

/**
 * Reads the order desk's outgoing messages as a stream, in the same stable order as `readMessages`. The key
 * is the order's id; the headers carry the message id, the message type and the bank department (area).
 */
export const openOutbox = (db: Db, clock: () => Date): EventSource => ({
  read: async (positions, waitMs) => {
    const from = positions.get(partition) ?? '0-0';
    const requestedAt = clock();
    const { rows } = await db.query<Message>(
      `SELECT mensagem_id, area_id, tipo, envelope_id, corpo, data_criacao, transacao::text, sequencia::text
       FROM mensagens m
       WHERE transacao < transacoes_encerradas() AND (transacao, sequencia) > ($1::bigint, $2::bigint)
       ORDER BY m.transacao, m.sequencia LIMIT ${pageSize}`,
      from.split('-'),
    );
    const last = rows.at(-1);
    if (!last) await sleep(waitMs);
    return {
      events: rows.map((row) => ({
        partition,
        position: BigInt(row.sequencia),
        publishedAt: row.data_criacao,
        key: Buffer.from(row.envelope_id),
        headers: [
          ['id', row.mensagem_id],
          ['type', row.tipo],
          ['area', row.area_id ?? ''],
        ],
        value: Buffer.from(row.corpo),
      })),
      reached: new Map([
        [
          partition,
          {
            next: last ? `${last.transacao}-${last.sequencia}` : from,
            readUntil: last && rows.length === pageSize ? last.data_criacao : requestedAt,
            lost: 0n,
          },
        ],
      ]),
    };
  },
  close: async () => {},
});
