import type { ClientOrder } from '../../../../src/client/openapi.ts';
import { money } from '../../../../src/shared/wording/formats.ts';
import { day } from '../../format.ts';
import { StateWord } from '../../parts/state.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { unbroken } from '../../parts/unbroken.tsx';
import { listed } from '../../words/decision.ts';
import { type State, stateWords, type Tone } from '../../words/order-state.ts';
import styles from './client-orders.module.css';

/** Display states by order status. `concluida` is the status of a signed order that came from DynamoDB. */
const knownStates: Readonly<Record<string, State>> = { ...stateWords, concluida: stateWords.signed };

const roleWords = { borrower: 'Tomador', guarantor: 'Garantidor', participant: 'Participante' };

const toneOf = ({ state, awaitsSignature }: ClientOrder): Tone =>
  knownStates[awaitsSignature ? 'awaiting_signatures' : state]?.tone ?? 'off';

const Names = ({ one, many, names }: { one: string; many: string; names: string[] | null }) =>
  names &&
  names.length > 0 && (
    <small>
      {names.length > 1 ? many : one}: {listed(names)}
    </small>
  );

const columns: readonly Column<ClientOrder>[] = [
  {
    name: 'Contrato e número',
    className: styles.number,
    of: ({ contractId, orderId }) => (
      <>
        {unbroken(contractId ?? 'Sem contrato')}
        <small>{orderId}</small>
      </>
    ),
  },
  {
    name: 'Seu papel',
    className: styles.role,
    of: ({ role, borrower }) => (
      <>
        {roleWords[role]}
        {role !== 'borrower' && <small>Tomador: {borrower}</small>}
      </>
    ),
  },
  { name: 'Criada em', className: styles.day, of: ({ createdAt }) => day(createdAt) },
  {
    name: 'Valor',
    className: `number ${styles.amount}`,
    of: ({ amountCents }) => (amountCents === null ? '–' : money(amountCents)),
  },
  {
    name: 'Situação',
    className: styles.state,
    of: (order) => <StateWord tone={toneOf(order)}>{order.stateText}</StateWord>,
  },
  {
    name: 'Participantes',
    className: styles.people,
    of: ({ participants, signedBy, notSignedBy }) => (
      <>
        {listed(participants)}
        <Names one="Assinou" many="Assinaram" names={signedBy} />
        <Names one="Ainda não assinou" many="Ainda não assinaram" names={notSignedBy} />
      </>
    ),
  },
];

export const ClientOrderTable = ({ orders, empty }: { orders: readonly ClientOrder[]; empty: string }) => (
  <Table
    label="Suas ordens"
    className={`stacked ${styles.orders}`}
    items={orders}
    keyOf={({ orderId }) => orderId}
    empty={empty}
    columns={columns}
  />
);
