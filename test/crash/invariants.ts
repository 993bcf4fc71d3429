import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { expect } from 'vitest';
import type { Sandbox } from '../../sandbox/sandbox.ts';

type Totals = { open: string; to_notify: string };

/**
 * Waits until no order is open and all notifications are sent. A job that was interrupted several times is retried with
 * backoff, so this may take minutes.
 */
export const untilFinalized = async (db: pg.Pool): Promise<void> => {
  let left: Totals | undefined;
  for (let tries = 0; tries < 2_400; tries++) {
    const { rows } = await db.query<Totals>(
      `SELECT (SELECT count(*) FROM envelopes WHERE status_envelope IN ('rascunho', 'em_processamento')) AS open,
         (SELECT count(*) FROM participantes p JOIN envelopes e USING (envelope_id)
            LEFT JOIN notificacoes n ON n.envelope_id = e.envelope_id AND n.destinatario = p.pessoa_id
          WHERE e.status_envelope = 'concluido' AND p.signatario AND n.envelope_id IS NULL
            AND (p.email IS NOT NULL OR p.telefone IS NOT NULL))
         + (SELECT count(*) FROM envelopes e WHERE e.status_envelope = 'falha' AND NOT EXISTS (
              SELECT FROM notificacoes n WHERE n.envelope_id = e.envelope_id)) AS to_notify`,
    );
    left = rows[0];
    if (left?.open === '0' && left.to_notify === '0') return;
    await sleep(100);
  }
  throw new Error(`expected every order decided and everyone notified, found left: ${JSON.stringify(left)}`);
};

/** The expected outcome of an order. */
export type Ends = { verdict: string; failureReason: string | null };

/**
 * Asserts the invariants of orders after any crashes: each is decided exactly once and has one result
 * message, its parties, further acts and participants are stored once, nobody is notified twice, and the
 * verdict is the same as without a crash.
 */
export const expectFinalizedOnce = async (
  db: pg.Pool,
  sandbox: Sandbox,
  expected: ReadonlyMap<string, Ends>,
): Promise<void> => {
  const { rows } = await db.query<{
    envelope_id: string;
    verdict: string;
    motivo_falha: string | null;
    messages: number;
    decided: number;
    parties: number;
    asked: number;
  }>(
    `SELECT e.envelope_id, CASE WHEN e.coro_completo THEN 'quorum' ELSE 'no_quorum' END AS verdict, e.motivo_falha,
       (SELECT count(DISTINCT mensagem_id)::int FROM mensagens m WHERE m.envelope_id = e.envelope_id
          AND tipo NOT IN ('envelope.needs_review', 'envelope.deciding')) AS messages,
       (SELECT count(*)::int FROM eventos_envelope v
        WHERE v.envelope_id = e.envelope_id AND v.tipo_evento = 'decided') AS decided,
       (SELECT count(*)::int FROM partes p WHERE p.envelope_id = e.envelope_id) AS parties,
       1 + jsonb_array_length(e.pedido->'guarantors') + coalesce(jsonb_array_length(e.pedido->'furtherActs'), 0) AS asked
     FROM envelopes e`,
  );
  expect(rows).toHaveLength(expected.size);
  for (const row of rows) {
    expect(row, row.envelope_id).toMatchObject({ messages: 1, decided: 1, parties: row.asked });
    const { verdict, motivo_falha: failureReason } = row;
    expect({ verdict, failureReason }, row.envelope_id).toEqual(expected.get(row.envelope_id));
  }
  const sentKeys = (): string[] => sandbox.notifications().map(({ idempotencyKey }) => idempotencyKey);
  const countDue = async (): Promise<number> => {
    const { rows: due } = await db.query<{ n: number }>(
      `SELECT (SELECT count(DISTINCT (p.envelope_id, p.pessoa_id)) FROM participantes p JOIN envelopes e USING (envelope_id)
         WHERE e.status_envelope = 'concluido' AND p.signatario AND (p.email IS NOT NULL OR p.telefone IS NOT NULL))::int
         + (SELECT count(*) FROM envelopes WHERE status_envelope = 'falha')::int AS n`,
    );
    return due[0]?.n ?? Number.NaN;
  };
  // Poll, because a signer's contact details can arrive after `untilFinalized` has returned, and only then is
  // their notification due.
  await expect
    .poll(async () => (await countDue()) - sentKeys().length, { message: 'notifications due minus sent' })
    .toBe(0);
  expect(new Set(sentKeys()).size, 'notifications sent').toBe(sentKeys().length);
};
