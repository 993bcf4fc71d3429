import type { AreaStandards, OrderSheet } from '../../../../src/client/openapi.ts';
import { violationText } from '../../../../src/shared/wording/violations/violations.ts';
import type { Violation } from '../../api/problem.ts';
import { plainDocument } from '../../format.ts';
import { nextId } from '../../parts/next-id.ts';
import { type NewOrderState, orderBody } from '../new-order/form.ts';

type ReadRow = OrderSheet['rows'][number];

/** One row of the bulk order table, which becomes one order. */
export type Row = {
  readonly id: number;
  readonly document: string;
  readonly amount: string;
  readonly contractId: string;
  /** The act's name, or empty to use the act chosen for all rows. */
  readonly act: string;
  /** Whether the requester's number is a CPF or a CNPJ, if the file stated it. */
  readonly documentType?: ReadRow['documentType'];
  /** Cells of the file that cannot be used. Editing a field clears its problem. */
  readonly problems?: ReadRow['problems'];
  /** Which opened file or pasted text the row came from. */
  readonly origin?: string;
};

export type Order = ReturnType<typeof orderBody>;

/** Maximum number of orders per batch. */
export const maxRows = 100;

export const emptyRow = (id: number): Row => ({ id, document: '', amount: '', contractId: '', act: '' });

export const isFilled = ({ document, amount, contractId, problems = {} }: Row): boolean =>
  [document, amount, contractId].some((text) => text.trim() !== '') || Object.values(problems).some(Boolean);

/** Returns the row with the user's edits applied. */
export const edited = (row: Row, change: Partial<Row>): Row => ({
  ...row,
  ...change,
  documentType: 'document' in change ? null : row.documentType,
  problems: Object.fromEntries(Object.entries(row.problems ?? {}).filter(([field]) => !(field in change))),
});

/**
 * Appends a file's rows to the filled rows, replacing those from an earlier read of the same file. `leftOut`
 * counts the rows over the limit.
 */
export const withSheet = (
  before: readonly Row[],
  sheet: Pick<OrderSheet, 'rows' | 'moreRows'>,
  origin: string,
): { rows: readonly Row[]; leftOut: number } => {
  const kept = before.filter((row) => isFilled(row) && row.origin !== origin);
  const firstId = nextId(kept);
  const rows = [
    ...kept,
    ...sheet.rows.map(({ line: _, ...row }, at) => ({ ...row, id: firstId + at, origin })),
  ];
  return {
    rows: rows.length === 0 ? [emptyRow(1)] : rows.slice(0, maxRows),
    leftOut: Math.max(0, rows.length - maxRows) + sheet.moreRows,
  };
};

/**
 * Returns a row's requester. Unless the file stated the type, the number is a CPF if it has eleven digits and
 * the bank department (area) accepts individuals. Missing leading zeros are not added.
 */
const requesterOf = (
  { document, documentType }: Row,
  standards: AreaStandards | undefined,
): NewOrderState['requester'] => {
  const plain = plainDocument(document);
  const isPerson = plain.length === 11 && standards?.requesterTypes.includes('person');
  return { id: 0, type: documentType ?? (isPerson ? 'person' : 'company'), document: plain };
};

const pointers = {
  document: '/requester/document',
  amount: '/amountCents',
  contractId: '/contractId',
} as const;

/**
 * Whether a spreadsheet shortened the number to scientific notation. Checked here too, because a single
 * pasted cell bypasses the file reader.
 */
const isShortened = (text: string): boolean => /^\d([.,]\d{1,9})?E\+[1-9]\d$/.test(text.trim());

const cellProblems = {
  'not-an-amount': violationText('amount'),
  'cell-error': violationText('cell_error'),
  shortened: 'A planilha encurtou este número. Digite-o inteiro, ou formate a coluna como texto.',
  ambiguous: 'Pode ser um CPF ou um CNPJ sem os zeros iniciais. Digite-o inteiro.',
  'no-column': 'Escolha acima a coluna deste campo.',
  misaligned: 'A linha tem mais células que títulos, ou aspas abertas. Digite o valor e o contrato.',
};

const cellViolations = (row: Row): Violation[] =>
  (['document', 'amount', 'contractId'] as const).flatMap((field) => {
    const problem = row.problems?.[field] ?? (isShortened(row[field]) && 'shortened');
    return problem ? [{ pointer: pointers[field], text: cellProblems[problem] }] : [];
  });

/** Converts each row to an order request, with the violations that prevent sending it. */
export const ordersOf = (
  rows: readonly Row[],
  common: NewOrderState,
  standards: AreaStandards | undefined,
): Order[] => {
  const keyOf = (act: string): string =>
    standards?.powers.find(({ key, name }) => [key, name.toLowerCase()].includes(act.toLowerCase()))?.key ??
    act;
  return rows.map((row) => {
    const { amount, contractId, act } = row;
    const power = act === '' ? common.power : keyOf(act);
    const { body, violations } = orderBody(
      { ...common, requester: requesterOf(row, standards), amount, contractId, power },
      standards,
    );
    const own = cellViolations(row);
    return {
      body,
      violations: [
        ...own,
        ...violations.filter(({ pointer }) => own.every((one) => one.pointer !== pointer)),
      ],
    };
  });
};

/** Returns, for each order, the index of an earlier order that it duplicates, or -1. */
export const repetitions = (orders: readonly Order[]): number[] => {
  const keys = orders.map(({ body }) =>
    JSON.stringify([body.requester, body.power, body.amountCents, body.contractId]),
  );
  return keys.map((key, at) =>
    keys.indexOf(key) < at && orders[at]?.violations.length === 0 ? keys.indexOf(key) : -1,
  );
};

/**
 * Returns the validation errors of all rows. Each JSON pointer is prefixed with its row's index
 * (`/orders/0/…`), as in the API's errors.
 */
export const violationsOf = (
  rows: readonly ({ readonly violations: readonly Violation[] } | undefined)[],
): Violation[] =>
  rows.flatMap((row, at) =>
    (row?.violations ?? []).map((one) => ({ ...one, pointer: `/orders/${at}${one.pointer}` })),
  );
