/** Personal data that was stored before it had a mask, and what declaring it would do to the tables built from it. */
import { defineNotice, type Notice } from '../../shared/notice.ts';
import type { TableFacts } from '../iceberg/governance.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import { masksChange, rememberedMasks } from '../iceberg/remembered-masks.ts';
import type { Lake } from '../iceberg/table.ts';
import { decidePolicy, type KnownTables } from './decide.ts';
import { readerMasksOf } from './found-masks.ts';
import { readersLake } from './reader-policy.ts';
import { protectionOf } from './table-policy.ts';

export type UndeclaredColumns = {
  readonly table: string;
  readonly columns: readonly string[];
  /** The SQL models that the declaration would close, each with the reason. */
  readonly closes: readonly { readonly table: string; readonly why: string }[];
  /** The columns of other SQL models that it would mask or hide, as `table.column`. */
  readonly masks: readonly string[];
};

const asDeclared = (facts: TableFacts): TableFacts => {
  const masks = rememberedMasks(facts.properties);
  const found = Object.fromEntries(
    Object.entries(masks.found).map(([column, { kind }]) => [column, { kind }]),
  );
  return {
    ...facts,
    properties: { ...facts.properties, ...masksChange(facts.properties, { ...masks, found }) },
  };
};

const effectsOf = (
  policies: Policies,
  known: KnownTables,
  [table, facts]: [string, TableFacts],
): Pick<UndeclaredColumns, 'closes' | 'masks'> => {
  const declared = new Map([...known, [table, asDeclared(facts)]]);
  const closes: UndeclaredColumns['closes'][number][] = [];
  const masks: string[] = [];

  for (const [name, { schema }] of known) {
    const [before, after] = [decidePolicy(policies, name, known), decidePolicy(policies, name, declared)];
    if (name === table || before.closed !== undefined) continue;

    if (after.closed !== undefined) {
      closes.push({ table: name, why: after.closed });
      continue;
    }
    const isNewMask = (column: string): boolean =>
      protectionOf(after, column) !== protectionOf(before, column) &&
      !before.readerMasks?.has(column.toLowerCase());
    masks.push(...schema.fields.flatMap((field) => (isNewMask(field.name) ? [`${name}.${field.name}`] : [])));
  }
  return { closes, masks };
};

/** Lists the columns that are masked only for readers, in the tables where they should be declared. */
export const findUndeclared = async (lake: Lake, policies: Policies): Promise<UndeclaredColumns[]> => {
  const { known } = await readersLake(lake, policies);

  return [...known].flatMap(([table, facts]) => {
    const columns = readerMasksOf(decidePolicy(policies, table, known))
      .filter(([, { kind, isInherited }]) => kind !== 'text' && !isInherited)
      .map(([column]) => column)
      .filter((column) => facts.schema.fields.some(({ name }) => name.toLowerCase() === column));
    return columns.length > 0 ? [{ table, columns, ...effectsOf(policies, known, [table, facts]) }] : [];
  });
};

const personalDataUndeclaredNotice = defineNotice({
  code: 'lake.personal_data_undeclared',
  harmlessBecause: 'The columns are already masked for readers.',
  message: ({
    table,
    columns,
    effects,
  }: {
    table: string;
    columns: readonly string[];
    effects: readonly string[];
  }) =>
    `${table} has personal data in ${columns.join(', ')}, which is masked for readers but not declared; declaring it would ${effects.join(', and ') || 'change no other table'}`,
});

export const undeclaredNotice = ({ table, columns, closes, masks }: UndeclaredColumns): Notice => {
  const effects = [
    ...closes.map((closed) => `close ${closed.table} (${closed.why})`),
    ...(masks.length > 0 ? [`mask ${masks.join(', ')}`] : []),
  ];
  return personalDataUndeclaredNotice({ table, columns, effects });
};
