import type { Result } from '../../client/client.ts';
import { printable, printableTable } from '../../platform/cli/table.ts';
import { timeInBrazil } from '../../shared/brazil-time.ts';

export type Order = Result<'GET /v1/orders/{orderKey}'>;
export type OrderPage = Result<'GET /v1/orders'>;

const reais = new Intl.NumberFormat('pt-BR', { style: 'currency', currency: 'BRL' });
const amountText = (cents: number | null): string =>
  cents === null ? '' : reais.format(cents / 100).replace(/\s/, ' ');
const timeText = (instant: string): string => timeInBrazil.format(new Date(instant));

const partyLines = (
  { signing, presentation }: Order,
  party: Order['parties'][number],
  index: number,
): string[] => {
  const nameOf = (id: string): string => party.people.find((person) => person.id === id)?.name ?? id;
  const signers = presentation.signable ? party.people.filter(({ signer }) => signer) : [];
  const missing = signing?.missing.find((one) => one.party === index)?.anyOf ?? [];
  const blocked =
    party.verdict === 'quorum' ? [] : party.people.filter(({ impediments }) => impediments.length > 0);

  return [
    '',
    `${party.name ?? party.document} (${party.role})`,
    ...signers.map(({ id, document }) => `  may sign  ${document}  ${nameOf(id)}`),
    ...missing.map((set, at) => `  ${at === 0 ? 'missing ' : '     or '}  ${set.map(nameOf).join(' + ')}`),
    ...blocked.map(({ id, impediments }) => `  blocked   ${nameOf(id)}: ${impediments.join('; ')}`),
    ...party.remedies.map(({ steps }) => `  remedy    ${steps.map(({ text }) => text).join('; ')}`),
  ];
};

/** An order for a terminal: its state, who may sign, who is missing and who has signed. */
export const orderText = (order: Order): string => {
  const { orderKey, state, contractId, areaId, power, amountCents, presentation, parties, signing } = order;
  const signatures = (signing?.signatures ?? []).map(
    ({ name, document, signedAt, counts, reason }) =>
      `  ${timeText(signedAt)}  ${name ?? document}${counts ? '' : `  does not count: ${reason}`}`,
  );

  return [
    `${orderKey}  ${state}`,
    [contractId, areaId, power, amountText(amountCents)].filter(Boolean).join('  '),
    '',
    presentation.headline,
    ...presentation.details,
    ...parties.flatMap((party, index) => partyLines(order, party, index)),
    ...(signatures.length > 0 ? ['', 'Signatures', ...signatures] : []),
  ]
    .map(printable)
    .join('\n');
};

export const pageText = ({ items, next }: OrderPage): string => {
  if (items.length === 0) return 'No orders match.';

  const rows = items.map((order) => ({
    order: order.orderKey,
    state: order.state,
    area: order.areaId,
    contract: order.contractId ?? '',
    amount: amountText(order.amountCents),
    created: timeText(order.createdAt),
    requester: order.requester.name ?? order.requester.document,
  }));
  return `${printableTable(rows)}${next ? '\nThere are more; raise --limit.' : ''}`;
};
