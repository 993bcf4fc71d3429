import type { AffectedOrder } from '../../../src/mandates/mandates.ts';
import { followChanges } from '../../../src/orders/changes/follow.ts';
import type { OrderView } from '../../../src/orders/view/view.ts';
import { openDecisions } from '../../../src/quorum/quorum.ts';
import { withActsConfirmed } from './confirmed.ts';
import { eventually } from './desk.ts';
import { cnpjNumber, cpfNumber } from './document-numbers.ts';
import { openMandatesDesk } from './mandates.ts';

/** Returns the CPF of a test person, who is named by one capital letter. */
export const cpfOfLetter = (letter: string): string => cpfNumber(letter.charCodeAt(0));

export const representative = (letter: string, role: string, more: object = {}) => ({
  cpf: cpfOfLetter(letter),
  name: letter,
  email: `${letter.toLowerCase()}@empresa.example`,
  role,
  ...more,
});

type Named = { id: string } | null;
type Questions = {
  digest: string;
  questions: {
    kind: string;
    party: number;
    fact?: string;
    reservation?: number;
    person?: Named;
    group?: Named;
  }[];
};
type Answer = OrderView & { reason?: string };

/**
 * Opens a desk with stored mandates, plus helpers for scenarios in which the mandates change while orders are
 * open.
 */
export const openChangingDesk = async (env: Record<string, string | undefined> = {}) => {
  const desk = await openMandatesDesk(env);
  const decisions = openDecisions();
  const { orders, keys, log } = desk.parts;
  // The product logs and retries a failed recheck of an order. In tests, the logged error is thrown instead.
  const error = ({ err }: { err: unknown }): never => {
    throw err;
  };
  const deps = { ...orders, keys, log: Object.assign(log.child({}), { error }), decisions };
  const as = await desk.own();
  let companies = 0;
  const post = async ({ orderKey }: OrderView, action: string, body?: object, token = as) =>
    desk.call<Answer>('POST', `/v1/orders/${orderKey}/${action}`, { as: token, body });
  /** Propagates mandate changes to orders immediately, instead of waiting for the worker's next round. */
  const settle = (): Promise<unknown> =>
    eventually('changes to reach their orders', async () => {
      while (await followChanges(deps));
      const { rowCount } = await desk.db.query(
        `SELECT FROM mudancas_a_propagar UNION ALL
         SELECT FROM reconferencias JOIN envelopes USING (envelope_id) WHERE decidido_em IS NOT NULL
           AND (mudou OR (posicao > 0 AND reconferencias.tentativas = 0))`,
      );
      return rowCount === 0 || undefined;
    });
  const store = async (...records: object[]): Promise<void> => {
    await desk.tick();
    await desk.apply({ companies: records });
    await settle();
  };
  /** Returns an instant that is after every earlier step and before every later one. */
  const instant = async (): Promise<Date> => {
    await desk.tick();
    const now = desk.parts.clock();
    await desk.tick();
    return now;
  };
  return {
    ...desk,
    deps,
    instant,
    post,
    settle,
    store,
    /** Stores a new company, whose general powers are confirmed to cover every act unless `more` has `confirmedReadings`. */
    company: async <More extends object>(people: object[], rules: object[], more?: More) => {
      companies += 1;
      const record = withActsConfirmed({
        cnpj: cnpjNumber(companies),
        name: `Empresa ${companies}`,
        people,
        rules,
        ...more,
      });
      await store(record);
      return record;
    },
    read: ({ orderKey }: OrderView) => desk.order(orderKey, { as }),
    sign: async (order: OrderView, letters: string, at?: Date) => {
      const signedAt = (at ?? (await instant())).toISOString();
      const signatures = [...letters].map((one) => ({ document: cpfOfLetter(one), signedAt }));
      return (await post(order, 'signatures', { signatures })).body;
    },
    /** Acts as a reviewer, and answers each of the order's open review questions with `outcome`. */
    answerAll: async (order: OrderView, outcome: string): Promise<void> => {
      const reviewer = await desk.token('*', 'orders:review orders:read');
      const { body } = await desk.call<Questions>('GET', `/v1/orders/${order.orderKey}/review`, {
        as: reviewer,
      });
      const settlements = body.questions.map(({ kind, party, fact, reservation, person, group }) => ({
        kind,
        party,
        fact,
        reservation,
        person: person?.id,
        group: group?.id,
        outcome,
      }));

      const review = {
        settlements,
        digest: body.digest,
        reason: 'Conferido no documento.',
        evidence: 'Documento anexo.',
      };
      const answer = await post(order, 'review', review, reviewer);
      if (answer.status >= 300) throw new Error(`the review was refused: ${JSON.stringify(answer.body)}`);
    },
    /** Returns the effect on each order that the approver of these records would see. The proposal is then withdrawn. */
    affectedBy: async (records: object): Promise<Record<string, string>> => {
      type Change = { id: string; affectedOrders: { items: AffectedOrder[] } };
      const clerk = await desk.token('*', 'mandates:read mandates:write orders:read');
      const send = (path: string, fields = {}) =>
        desk.call<Change>('POST', `/v1/mandates/changes${path}`, {
          as: clerk,
          body: { ...fields, reason: 'Documento recebido.' },
        });

      const { id, affectedOrders } = (await send('', { records })).body;
      await send(`/${id}/reject`);
      return Object.fromEntries(affectedOrders.items.map(({ orderKey, effect }) => [orderKey, effect]));
    },
    messagesOf: async ({ orderKey }: OrderView): Promise<string[]> => {
      const sql = 'SELECT tipo FROM mensagens WHERE envelope_id = $1 ORDER BY sequencia';
      return (await desk.db.query<{ tipo: string }>(sql, [orderKey])).rows.map(({ tipo }) =>
        tipo.slice('envelope.'.length),
      );
    },
    close: async (): Promise<void> => {
      await decisions.close();
      await desk.close();
    },
  };
};

export type ChangingDesk = Awaited<ReturnType<typeof openChangingDesk>>;

export const reasonsOf = ({ signing }: OrderView) => signing?.signatures.map(({ reason }) => reason);
