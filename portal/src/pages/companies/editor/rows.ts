import { amount, centsOf } from '../../../format.ts';
import type { Option } from '../../../parts/field.tsx';

/**
 * Represents a record as form rows while it is edited. Field definitions say how each property is shown and
 * written back. Saving a stored row changes only the properties that the edit changed.
 */

export type Item = Readonly<Record<string, unknown>>;
export type Value = string | readonly string[] | readonly Row[];
export type Values = Readonly<Record<string, Value>>;

export type Row = {
  readonly id: number;
  readonly values: Values;
  /** The stored item that the row was loaded from. */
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
  /** What a required select shows until the user chooses. */
  readonly prompt?: string;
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
  /** What to send once the user empties the field, because the API keeps its stored value if it is omitted. */
  readonly whenEmptied?: boolean;
  /** Stored properties that have no field, and are dropped once this one is edited. */
  readonly replaces?: readonly string[];
  /**
   * Returns the values to update when this field changes. Other fields that the user has edited are not
   * overwritten.
   */
  readonly follow?: (row: Row, choices: Choices) => Values;
};

/** The choice of no act in a list of acts. No act has this key. */
export const noAct = '(none)';

/** Joins the values of an option that stands for several. No key contains it. */
export const bundleSeparator = '\u001f';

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
  return control === 'money' ? amount(Math.round(Number(given) * 100)) : String(given);
};

export const wholeNumberOf = (text: string): number | undefined =>
  /^(\d+|\d{1,3}(\.\d{3})+)$/.test(text) ? Number(text.replaceAll('.', '')) : undefined;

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
  if (control === 'number') return wholeNumberOf(text) ?? text;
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

const writtenBy = (fields: readonly Field[], row: Row): Item => {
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

const canonical = (value: unknown): string =>
  JSON.stringify(value, (_, part: unknown) => {
    const isRecord = typeof part === 'object' && part !== null && !Array.isArray(part);
    return isRecord ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))) : part;
  });

/** Whether two JSON values are equal. A draft comes back from the server with its keys in another order. */
export const isSame = (one: unknown, other: unknown): boolean => canonical(one) === canonical(other);

export const isUntouched = ({ stored, edited }: Row): boolean => stored !== undefined && edited.length === 0;

/** Converts a form row to the item that is sent to the API. */
export const itemOf = (fields: readonly Field[], row: Row): Item => {
  const { stored, edited } = row;
  if (!stored) return writtenBy(fields, row);
  if (edited.length === 0) return stored;

  const [before, after] = [writtenBy(fields, openRow(fields, stored)), writtenBy(fields, row)];
  const dropped = fields.flatMap(({ name, replaces = [] }) => (edited.includes(name) ? replaces : []));
  const emptied = new Map(fields.map(({ name, whenEmptied }) => [name, whenEmptied]));
  const properties = Object.keys({ ...stored, ...after })
    .filter((name) => !dropped.includes(name))
    .map((name) => [
      name,
      isSame(before[name], after[name]) ? stored[name] : (after[name] ?? emptied.get(name)),
    ]);
  return Object.fromEntries(properties.filter(([, value]) => value !== undefined));
};

/** Returns a row for another version of its stored item, with what the user has changed in it. */
export const rebased = (fields: readonly Field[], row: Row, stored: Item): Row => {
  const [before, after] = [openRow(fields, row.stored ?? {}), openRow(fields, stored, row.id)];
  const changed = Object.entries(row.values).filter(([name, value]) => !isSame(value, before.values[name]));
  return { ...after, edited: row.edited, values: { ...after.values, ...Object.fromEntries(changed) } };
};

/** Returns the paths of a row's required fields that are blank, such as `signers/0/roles/1/role`. */
export const blankFields = (fields: readonly Field[], row: Row): string[] =>
  fieldsFor(fields, row).shown.flatMap((field) => {
    const { name, rows, required, empty } = field;
    if (!rows) return required && !empty && sentValue(field, row.values) === undefined ? [name] : [];

    return rowsIn(row.values, name).flatMap((inner, index) =>
      blankFields(rows.fields, inner).map((path) => `${name}/${index}/${path}`),
    );
  });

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
