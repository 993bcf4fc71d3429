import { quoteText } from '../../platform/duckdb/session.ts';
import { borrower, role } from './client-role.ts';
import { contract, created, orderId, participantNames } from './columns.ts';
import type { KindColumn, ReportKind } from './kind.ts';
import { amount, awaitedStatuses, signedBy, signers } from './outcome.ts';
import { statusWords } from './words.ts';

// The customer-facing overview of orders. Every value derives from the `client-orders` report, so no more data is
// exposed.

/** SQL for an order's state: `estado` if the order was placed in Lastro, or `status_ordem` if it came from DynamoDB. */
export const stateSql = 'coalesce(o.estado, o.status_ordem)';

export const awaitsSignatureSql = `coalesce(o.estado = 'awaiting_signatures',
  o.status_ordem IN (${awaitedStatuses.map(quoteText).join(', ')}), false)`;

const wordCases = Object.entries(statusWords).map(
  ([state, words]) => `WHEN ${quoteText(state)} THEN ${quoteText(words)}`,
);

export const stateInWords: KindColumn = {
  name: 'situacao',
  title: 'Situação',
  type: 'text',
  sql: `CASE WHEN ${awaitsSignatureSql} THEN 'Aguarda assinaturas'
    ELSE CASE if(o.contradita_em IS NULL, ${stateSql}, 'contradicted') ${wordCases.join(' ')} ELSE ${stateSql} END END`,
};

/** The people asked to sign an open order who have not signed yet. The order may not need all their signatures. */
export const notSignedBy: KindColumn = {
  name: 'nao_assinaram',
  ids: 'participant',
  title: 'Ainda não assinaram',
  type: 'list',
  sql: `CASE WHEN ${awaitsSignatureSql}
    THEN list_filter(${signers.sql}, lambda s: NOT list_contains(${signedBy.sql}, s)) ELSE [] END`,
};

const joined = (list: KindColumn): KindColumn => ({
  ...list,
  type: 'text',
  sql: `array_to_string(${list.sql}, ', ')`,
});

/** A report with the order list that a customer sees on the portal's "Suas ordens" page. */
export const clientOverview: Omit<ReportKind, 'name'> = {
  title: 'Lista de ordens do cliente',
  about:
    "A customer's list: contract, amount, one state, the participants' names, the borrower and the customer's role, with Portuguese titles.",
  audience: 'client',
  parameters: { clientId: 'required' },
  isList: true,
  details: [],
  columns: [
    contract,
    created,
    amount,
    stateInWords,
    joined(participantNames),
    joined(signedBy),
    joined(notSignedBy),
    orderId,
    borrower,
    role,
  ],
};
