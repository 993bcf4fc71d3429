import { ordersOfPerson, type PersonsOrder } from '../orders/orders.ts';
import type { Journal } from '../platform/journal/journal.ts';
import { mailTo } from '../platform/messaging/mail.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { PersonCode } from '../platform/privacy/person-codes.ts';
import { idsOfPerson } from '../platform/privacy/person-ids.ts';
import { identify, mentionSql, type Person } from '../platform/privacy/search.ts';

/** Everything that leads from a CPF to a person's records. `aliases` includes their former names and addresses. */
export type Subject = Person & {
  /** Texts that may or may not mean them; see `withLakeAliases`. */
  readonly possibleAliases?: readonly string[];
  /** The names in the person's lake rows, including names that somebody else also has. */
  readonly ownNames?: readonly string[];
  /** `aliases`, and the names and e-mail addresses in their lake rows that other rows have too. */
  readonly namesAndEmails?: readonly string[];
  /** The codes, such as customer numbers, that identify the person in lake tables; see `withLakeAliases`. */
  readonly codes?: readonly PersonCode[];
  /** Their opaque ids, the current one first. */
  readonly personIds: readonly string[];
  /** The desk's orders that name them anywhere. Each has its own files. */
  readonly orders: readonly PersonsOrder[];
  /** The CNPJs of the companies whose mandate names them, in any version. */
  readonly companies: readonly string[];
  /** The ids of the stored e-mails to them. */
  readonly mails: readonly string[];
};

const findCompanies = async (db: Db, cpf: string): Promise<string[]> => {
  const { rows } = await db.query<{ cnpj: string }>(
    `SELECT DISTINCT chave AS cnpj FROM versoes_mandato
     WHERE tipo = 'companies' AND ${mentionSql('conteudo', { cpf, aliases: [] })} ORDER BY 1`,
  );
  return rows.map(({ cnpj }) => cnpj);
};

/** The notices of the person's orders. Their e-mails have no CPF if release 0.5.0 or earlier stored them. */
const findNotices = async (db: Db, orders: readonly PersonsOrder[], personIds: readonly string[]) => {
  const { rows } = await db.query<{ id: string }>(
    'SELECT notificacao_id AS id FROM notificacoes WHERE envelope_id = ANY ($1) AND destinatario = ANY ($2)',
    [orders.map(({ orderId }) => orderId), personIds],
  );
  return rows.map(({ id }) => id);
};

/**
 * Looks a person up, for an access request, the audit search or an erasure. It scans the orders and mandates.
 * @param at the time at which retention periods are judged
 * @param until the time of the original erasure, if it is being replayed; later orders and e-mails are left out
 */
export const lookUpPerson = async (
  journal: Journal,
  { cpf, at, until }: { cpf: string; at: Date; until?: Date },
): Promise<Subject> => {
  const { db } = journal;
  const person = await identify(db, cpf);
  const personIds = await idsOfPerson(journal, cpf);

  const allOrders = await ordersOfPerson(db, cpf, at);
  const orders = allOrders.filter(({ createdAt }) => !until || createdAt <= until);

  const noticeIds = await findNotices(db, orders, personIds);
  const mails = await mailTo(db, { ...person, ids: noticeIds, until });
  const companies = await findCompanies(db, cpf);

  return { ...person, personIds, orders, companies, mails };
};
