import type { Result } from '../../client/client.ts';
import { printable, printableTable } from '../../platform/cli/table.ts';
import { timeInBrazil } from '../../shared/brazil-time.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { dayWords, plainMoney } from '../../shared/wording/formats.ts';
import { detailsWithoutSigners } from '../../shared/wording/party-headlines.ts';

export type Order = Result<'GET /v1/orders/{orderKey}'>;
export type OrderPage = Result<'GET /v1/orders'>;
export type Delivery = Result<'GET /v1/deliveries'>['items'][number];
type Invitation = Result<'GET /v1/orders/{orderKey}/invitations'>['items'][number];

const amountText = (cents: number | null): string => (cents === null ? '' : plainMoney(cents));
const timeText = (instant: string): string => timeInBrazil(new Date(instant));

/** The API lists this many sets of missing signers. */
const maxSets = 5;

/** Counts the ways to complete a party that the first `shown` leave out. */
const omittedLines = (
  { combinations, combinationsTotal }: Order['parties'][number],
  signing: Order['signing'],
  shown: number,
): string[] => {
  if (shown < maxSets) return [];

  const signed = signing?.signatures.filter(({ counts }) => counts).map(({ person }) => person) ?? [];
  const remainders = combinations.map((set) => set.filter((id) => !signed.includes(id)));
  const minimal = remainders.filter(
    (set) => !remainders.some((other) => other.length < set.length && other.every((id) => set.includes(id))),
  );
  const listed = new Set(minimal.map((set) => set.toSorted().join())).size;
  const unlisted = combinationsTotal - combinations.length;
  const omitted = listed + unlisted - shown;

  const bound = unlisted > 0 && signed.length > 0 ? 'up to ' : '';
  return omitted > 0 ? [`            and ${bound}${plainCount(omitted, 'more combination')}`] : [];
};

const partyLines = (
  { signing, presentation }: Order,
  party: Order['parties'][number],
  index: number,
): string[] => {
  const nameOf = (id: string): string => party.people.find((person) => person.id === id)?.name ?? id;
  const namesOf = (ids: readonly string[]): string => ids.map(nameOf).join(' + ');
  const signers = presentation.signable ? party.people.filter(({ signer }) => signer) : [];
  const blocked = party.people.filter(({ signer, impediments }) => !signer && impediments.length > 0);

  const isUntracked = signing?.state === 'not_tracked';
  const missing = signing?.missing.find((one) => one.party === index)?.anyOf ?? [];
  const sets = isUntracked ? party.combinations.slice(0, maxSets) : missing;
  const title = isUntracked ? 'quorum  ' : 'missing ';

  return [
    '',
    `${party.name ?? party.document} (${party.role})`,
    ...(party.acts ?? []).map(({ power, verdict }) => `  act       ${power}: ${verdict}`),
    ...signers.map(({ id, document }) => `  may sign  ${document}  ${nameOf(id)}`),
    ...sets.map((set, at) => `  ${at === 0 ? title : '     or '}  ${namesOf(set)}`),
    ...omittedLines(party, signing, sets.length),
    ...blocked.map(({ id, impediments }) => `  blocked   ${nameOf(id)}: ${impediments.join('; ')}`),
    ...party.people.flatMap(({ id, reservationTexts = [] }) =>
      reservationTexts.map((text) => `  note      ${nameOf(id)}: ${text}`),
    ),
    ...party.presentation.remedies.flatMap(({ steps, signers: after }) => [
      `  remedy    ${steps.map(({ text }) => text).join('; ')}`,
      `    then    ${namesOf(after)} can sign`,
    ]),
  ];
};

type Signature = NonNullable<Order['signing']>['signatures'][number];

const signatureLine = ({
  name,
  document,
  signedAt,
  signedOn,
  onPaper,
  counts,
  reason,
}: Signature): string => {
  const when = signedOn ? dayWords(signedOn) : timeText(signedAt);
  const parts = [when, name ?? document, onPaper && 'on paper', !counts && `does not count: ${reason}`];

  return `  ${parts.filter(Boolean).join('  ')}`;
};

const awaitsWorker =
  'Waiting for a worker. If this lasts, check that `lastro worker` runs, and see `lastro alerts`.';

/** An order for a terminal: its state, who may sign, who is missing and who has signed. */
export const orderText = (order: Order): string => {
  const { orderKey, state, contractId, areaId, power, amountCents, presentation, parties, signing } = order;
  const signatures = (signing?.signatures ?? []).map(signatureLine);

  return [
    `${orderKey}  ${state}`,
    [contractId, areaId, power, amountText(amountCents)].filter(Boolean).join('  '),
    '',
    presentation.headline,
    ...detailsWithoutSigners(order),
    ...(state === 'deciding' && !order.waiting ? [awaitsWorker] : []),
    ...parties.flatMap((party, index) => partyLines(order, party, index)),
    ...(signatures.length > 0 ? ['', 'Signatures', ...signatures] : []),
  ]
    .map(printable)
    .join('\n');
};

const eventLines = (
  { at, type, by, name, detail }: Order['timeline'][number],
  parties: Order['parties'],
): string[] => {
  const { verdict, cause, reason, failureReason, partner, error } = detail;
  const notes = [verdict, cause, reason, failureReason, partner].filter((note) => typeof note === 'string');
  const signer = parties.flatMap(({ people }) => people).find(({ id }) => id === detail['person']);
  const what =
    type === 'declined' ? `declined by ${signer?.name ?? signer?.document ?? 'a signer'}, reported` : type;

  return [
    `  ${timeText(at)}  ${what} by ${name ?? by}${notes.length > 0 ? `: ${notes.join(', ')}` : ''}`,
    ...(typeof error === 'string' ? [`    last error: ${error}`] : []),
  ];
};

/** An order's timeline, oldest first. */
export const historyText = ({ timeline, parties }: Order): string =>
  ['History', ...timeline.flatMap((event) => eventLines(event, parties))].map(printable).join('\n');

/** Counts the missing signers' invitations, and lists those who were not reached. Empty if Lastro invites nobody. */
export const invitationsText = ({ parties }: Order, invitations: readonly Invitation[]): string => {
  if (invitations.length === 0) {
    return '';
  }

  const people = parties.flatMap((party) => party.people);
  const unreached = invitations.filter(({ status }) => status !== 'sent');
  const lines = unreached.map(({ person, status, address }) => {
    const signer = people.find(({ id }) => id === person);
    return `  ${[status, signer?.name ?? signer?.document ?? person, address].filter(Boolean).join('  ')}`;
  });

  const sent = invitations.length - unreached.length;
  return [`Invitations: ${sent} of ${invitations.length} missing signers reached`, ...lines]
    .map(printable)
    .join('\n');
};

/** Counts an order's deliveries, and lists those that have not arrived. */
export const deliveriesText = (deliveries: readonly Delivery[]): string => {
  if (deliveries.length === 0) return 'Deliveries: none that this token can see';

  const undelivered = deliveries.filter(({ state }) => state !== 'delivered');
  return [
    `Deliveries: ${deliveries.length - undelivered.length} of ${deliveries.length} delivered`,
    ...undelivered.flatMap(({ state, type, messageId, target, attempts, lastError, nextAttemptAt }) => [
      `  ${state}  ${type}  ${messageId}  ${target}`,
      ...(lastError ? [`    attempt ${attempts}: ${lastError}`] : []),
      ...(nextAttemptAt ? [`    next attempt: ${timeText(nextAttemptAt)}`] : []),
    ]),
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
