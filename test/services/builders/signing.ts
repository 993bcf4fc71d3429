import { cpfOf } from '../../../sandbox/documents.ts';
import { type Desk, eventually, orderOf } from './desk.ts';

/** A notification as the sandbox's partner received it. */
export type Received = {
  ordem_id: string;
  modelo: string;
  destinatario: { cpf: string | null; nome: string };
  mensagem?: { assunto: string; texto: string };
};

export const received = (desk: Desk, orderKey: string, template?: string): Received[] =>
  desk.sandbox
    .notifications()
    .map(({ body }) => body as Received)
    .filter(({ ordem_id, modelo }) => ordem_id === orderKey && modelo === (template ?? modelo));

/** Waits until an order has recorded at least this many notifications of a template, and returns all of them. */
export const notified = (
  desk: Desk,
  orderKey: string,
  template: string,
  count: number,
): Promise<Received[]> =>
  eventually(`${count} notifications "${template}"`, async () => {
    const { rowCount } = await desk.db.query(
      'SELECT FROM notificacoes WHERE envelope_id = $1 AND modelo = $2',
      [orderKey, template],
    );
    return (rowCount ?? 0) >= count ? received(desk, orderKey, template) : undefined;
  });

/** Moves an order's notifications back in time, past the pause between reminders. */
export const skipPause = async ({ db }: Desk, orderKey: string): Promise<void> => {
  await db.query(
    `UPDATE notificacoes SET enviada_em = enviada_em - interval '11 minutes' WHERE envelope_id = $1`,
    [orderKey],
  );
  await db.query(
    `UPDATE eventos_envelope SET data_evento = data_evento - interval '11 minutes'
     WHERE envelope_id = $1 AND tipo_evento = 'reminded'`,
    [orderKey],
  );
};

export const declaredPeople = { ana: cpfOf(990_000_021), bia: cpfOf(990_000_022), caio: cpfOf(990_000_023) };
export type DeclaredPerson = keyof typeof declaredPeople;

/**
 * Returns an order that declares one group of signers, of whom `min` must sign. `members` gives each person's
 * term of office and restrictions (`reservations`).
 */
export const declaredOrder = (
  members: Partial<Record<DeclaredPerson, object>>,
  min: number,
  change: object = {},
) => {
  const people = Object.entries(members).map(([name, term]) => ({
    name,
    cpf: declaredPeople[name as DeclaredPerson],
    term,
  }));
  const power = 'sign_receipt_term';
  return orderOf('alone', {
    power,
    platform: 'web_portal',
    representatives: people.map(({ name, cpf }) => ({
      document: cpf,
      name,
      email: `${name}@declarada.example`,
    })),
    signing: [
      {
        groups: [{ id: 'diretoria', members: people.map(({ cpf, term }) => ({ person: cpf, ...term })) }],
        rules: [
          {
            id: 'r',
            version: 1,
            coverage: 'complete',
            power,
            alternatives: [{ id: 'a', requires: [{ group: 'diretoria', min }] }],
          },
        ],
      },
    ],
    ...change,
  });
};
