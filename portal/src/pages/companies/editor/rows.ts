import { amount, centsOf } from '../../../format.ts';
import type { Option } from '../../../parts/field.tsx';

/**
 * Represents a record as form rows while it is edited. Field definitions say how each property is shown and
 * written back. An edited row is rebuilt only from the fields on screen, so it cannot keep a value that the
 * form does not show.
 */

export type Item = Readonly<Record<string, unknown>>;
export type Value = string | readonly string[] | readonly Row[];
export type Values = Readonly<Record<string, Value>>;

export type Row = {
  readonly id: number;
  readonly values: Values;
  /**
   * The stored item that the row was loaded from. It is sent unchanged until the row is edited, which
   * preserves its original notation.
   */
  readonly stored?: Item | undefined;
  /** Names of the rarely used fields that are currently visible. */
  readonly opened: readonly string[];
  /** The fields that the user has changed. */
  readonly edited: readonly string[];
};

/** The option lists that depend on the company or on the installation. */
export type Choices = Readonly<
  Record<
    | 'roles'
    | 'heldRoles'
    | 'titles'
    | 'people'
    | 'individuals'
    | 'holdings'
    | 'powers'
    | 'channels'
    | 'products'
    | 'facts'
    | 'instruments'
    | 'rules'
    | 'documents',
    readonly Option[]
  >
>;

export type Field = {
  /** The path of the field's property in the record, such as `delegatedBy/cpf`. */
  readonly name: string;
  readonly label: string;
  readonly control:
    | 'text'
    | 'email'
    | 'date'
    | 'instant'
    | 'money'
    | 'number'
    | 'long'
    | 'flag'
    | 'choice'
    | 'several'
    | 'document'
    | 'list';
  readonly required?: boolean;
  readonly hint?: string | ((values: Values) => string | undefined);
  /** Marks a rarely used field, which is hidden until it has a value or the user opens it. */
  readonly isRare?: boolean | ((values: Values) => boolean);
  /**
   * If true, a rarely used field stays hidden even when it has a value, because the page shows that value
   * elsewhere.
   */
  readonly isImplied?: boolean;
  /** Whether the field applies to the row. If not, it is neither shown nor saved. */
  readonly when?: (values: Values) => boolean;
  readonly isWide?: boolean;
  /** The field's initial value in a new row. */
  readonly initial?: string | readonly string[];
  readonly options?: readonly Option[] | keyof Choices;
  /** Extra options to list before `options`. */
  readonly first?: readonly Option[];
  /** Label of the empty option. */
  readonly empty?: string;
  /** Label of the option that lets the user type a value that is not listed. */
  readonly other?: string;
  /** The value that a flag field writes to the record when the flag is on. */
  readonly sets?: unknown;
  /**
   * For a list field: the label of one row, the label of the add button if it differs, and the fields of each
   * row.
   */
  readonly rows?: { readonly one: string; readonly add?: string; readonly fields: readonly Field[] };
  /** Reads the field's value from the record. Needed if the stored name or shape differs from the form's. */
  readonly read?: (item: Item) => unknown;
  readonly write?: (value: unknown, values: Values) => Item;
  /**
   * Returns the values to update when this field changes. Other fields that the user has edited are not
   * overwritten.
   */
  readonly follow?: (row: Row, choices: Choices) => Values;
};

/** The choice of no act in a list of acts. No act has this key. */
export const noAct = '(none)';

/** Whether a choice in a list stands for all of its options or for none, and so excludes any other. */
export const isExclusive = (choice: string): boolean => choice === '*' || choice === noAct;

export const textIn = (values: Values, name: string): string => {
  const value = values[name];
  return typeof value === 'string' ? value : '';
};

const listIn = (values: Values, name: string): readonly (string | Row)[] => {
  const value = values[name];
  return typeof value === 'object' ? value : [];
};

export const textsIn = (values: Values, name: string): string[] =>
  listIn(values, name).filter((one) => typeof one === 'string');

export const rowsIn = (values: Values, name: string): Row[] =>
  listIn(values, name).filter((one) => typeof one === 'object');

const memberOf = (item: Item, name: string): unknown =>
  name.split('/').reduce<unknown>((value, part) => (value as Item | undefined)?.[part], item);

const shownValue = ({ control, sets, rows }: Field, given: unknown): Value => {
  if (rows) return ((given ?? []) as Item[]).map((item, index) => openRow(rows.fields, item, index + 1));
  if (control === 'several') return [given ?? []].flat() as string[];
  if (given === undefined) return '';
  if (control === 'flag') return given === sets ? 'on' : '';
  if (control !== 'money') return String(given);
  // An amount in a clause template's parameters is stored as it was written, possibly in Brazilian notation
  // (`1.000,00`).
  return /^\d+(\.\d{1,2})?$/.test(String(given)) ? amount(Math.round(Number(given) * 100)) : String(given);
};

/**
 * Converts a field's value for the API. An invalid amount or number is sent in a form that the API rejects,
 * so that it is never silently dropped.
 */
const sentValue = ({ name, control, sets, rows }: Field, values: Values): unknown => {
  if (rows || control === 'several') {
    const items = rows
      ? rowsIn(values, name).map((row) => itemOf(rows.fields, row))
      : textsIn(values, name).flatMap((text) => text.trim() || []);
    return items.length > 0 ? items : undefined;
  }
  const text = textIn(values, name).trim();
  if (text === '') return undefined;
  if (control === 'flag') return sets;
  if (control === 'number')
    return /^(\d+|\d{1,3}(\.\d{3})+)$/.test(text) ? Number(text.replaceAll('.', '')) : text;
  if (control !== 'money') return text;
  const cents = centsOf(text);
  return cents === null ? `R$ ${text}` : (cents / 100).toFixed(2);
};

const holdsValue = ({ name, isImplied }: Field, values: Values): boolean =>
  !isImplied && (values[name]?.length ?? 0) > 0;

/** Creates a form row from a stored item, such as a representative or a rule. */
export const openRow = (fields: readonly Field[], stored: Item, id = 1): Row => {
  const values = Object.fromEntries(
    fields.map((field) => [
      field.name,
      shownValue(field, field.read ? field.read(stored) : memberOf(stored, field.name)),
    ]),
  );
  const opened = fields.filter((field) => holdsValue(field, values)).map(({ name }) => name);
  return { id, stored, values, opened, edited: [] };
};

/** A new row that starts with the values of an item. */
export const prefilledRow = (fields: readonly Field[], item: Item, id = 1): Row => ({
  ...openRow(fields, item, id),
  stored: undefined,
});

/** An empty row. Each required list starts with one row of its own. */
export const newRow = (fields: readonly Field[], id = 1, given: Values = {}): Row => {
  const initial = fields.map(({ name, rows, required, initial = '' }): [string, Value] => [
    name,
    rows ? (required ? [newRow(rows.fields)] : []) : initial,
  ]);
  return { id, values: { ...Object.fromEntries(initial), ...given }, opened: [], edited: [] };
};

/** The fields that apply to a row, divided into those on screen and those available on request. */
export const fieldsFor = (
  fields: readonly Field[],
  { values, opened }: Row,
): { shown: Field[]; closed: Field[] } => {
  const applicable = fields.filter(({ when }) => when?.(values) ?? true);
  const isClosed = (field: Field): boolean =>
    (typeof field.isRare === 'function' ? field.isRare(values) : field.isRare === true) &&
    !opened.includes(field.name) &&
    !holdsValue(field, values);
  return { shown: applicable.filter((field) => !isClosed(field)), closed: applicable.filter(isClosed) };
};

/** Converts a form row to the item that is sent to the API. */
export const itemOf = (fields: readonly Field[], row: Row): Item => {
  if (row.stored && row.edited.length === 0) return row.stored;
  const { shown, closed } = fieldsFor(fields, row);
  const item: Record<string, unknown> = {};
  for (const field of [...shown, ...closed.filter(({ isImplied }) => isImplied)]) {
    const value = sentValue(field, row.values);
    if (value === undefined) continue;
    const [name = '', inner] = field.name.split('/');
    if (field.write) Object.assign(item, field.write(value, row.values));
    else item[name] = inner ? { ...(item[name] as Item | undefined), [inner]: value } : value;
  }
  return item;
};

const including = (names: readonly string[], name: string): readonly string[] =>
  names.includes(name) ? names : [...names, name];

/** Sets one value and marks its field as edited by the user. */
export const withValue = (row: Row, name: string, value: Value): Row => ({
  ...row,
  values: { ...row.values, [name]: value },
  opened: including(row.opened, name),
  edited: including(row.edited, name),
});

/** Sets a field's value and updates the values that depend on it. */
export const edit = (row: Row, field: Field, value: Value, choices: Choices): Row => {
  const next = withValue(row, field.name, value);
  const following = Object.entries(field.follow?.(next, choices) ?? {}).filter(
    ([name]) => name === field.name || !next.edited.includes(name),
  );
  return { ...next, values: { ...next.values, ...Object.fromEntries(following) } };
};

/** Reveals a hidden field. A flag is also turned on, and a list gets its first row. */
export const reveal = (row: Row, { name, control, rows }: Field): Row => {
  if (rows) return withValue(row, name, [newRow(rows.fields)]);
  return control === 'flag' ? withValue(row, name, 'on') : { ...row, opened: including(row.opened, name) };
};

export const optionsOf = (names: Readonly<Record<string, string>>): Option[] =>
  Object.entries(names).map(([value, name]) => ({ value, name }));
