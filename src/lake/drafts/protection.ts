/** A draft's definitions have not been reviewed yet, so they may add protection to a table, but not remove any. */

import {
  declaredPersonal,
  type PersonalColumn,
  parsePersonal,
  personalProperty,
} from '../iceberg/governance.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import { masksAfterDeclaring, masksChange } from '../iceberg/remembered-masks.ts';
import { findTable, setProperties } from '../iceberg/tables.ts';
import { declassificationChanges, endedDeclassification } from '../lineage/declassification.ts';
import { lineageProperty } from '../lineage/lineage.ts';
import { policyOfTable, rowHash } from '../policies/decide.ts';
import { mergePersonal, restrictsRows, strictness, type TablePolicy } from '../policies/table-policy.ts';
import { withLinkMasks } from '../privacy/links/declarations.ts';
import type { DeclaredProtection } from '../sql-models/declarations.ts';
import { policiesOf } from '../sql-models/protection.ts';
import type { ModelDeps } from '../sql-models/result.ts';
import { type Draft, openDraft } from './draft.ts';

/** Returns a table's policy, with only the personal columns that the table has: an entry such as `silver.*` may name others. */
const policyIn = async (
  deps: ModelDeps,
  name: string,
  policies?: Policies,
): Promise<TablePolicy | undefined> => {
  const table = await findTable(deps.lake, name);
  if (!table) return undefined;

  const policy = await policyOfTable(deps.lake, policies ?? (await policiesOf(deps)), table);
  const columns = currentSchema(table.metadata).fields.map((field) => field.name.toLowerCase());
  return {
    ...policy,
    personal: new Map([...policy.personal].filter(([column]) => columns.includes(column))),
  };
};

const addPersonal = async (
  { lake }: Draft,
  name: string,
  columns: readonly (readonly [string, PersonalColumn])[],
): Promise<void> => {
  const table = columns.length > 0 && (await findTable(lake, name));
  if (!table) return;

  const declared = new Map(declaredPersonal(table.metadata.properties));
  const added = columns.filter(([column, { shown }]) => {
    const known = declared.get(column);
    return !known || strictness[known.shown] < strictness[shown];
  });
  if (added.length === 0) return;

  const personal = Object.fromEntries([
    ...declared,
    ...added.map(([column, { shown }]) => [column, { ...declared.get(column), shown }]),
  ]);
  await setProperties(lake, name, { [personalProperty]: JSON.stringify(personal) });
};

/** Adds what a definition declares to its table's protection, without building the table. */
export const addProtection = async (
  draft: Draft,
  { table: name, personal = {}, ...declassification }: DeclaredProtection,
): Promise<void> => {
  await addPersonal(draft, name, parsePersonal(personal));

  const { properties = {} } = (await findTable(draft.lake, name))?.metadata ?? {};
  const ended = endedDeclassification(properties, declassification);
  if (Object.keys(ended).length > 0) {
    await setProperties(draft.lake, name, ended);
  }
};

/** Keeps personal, in a table that the draft has rebuilt, the columns that are personal in the stored one. */
export const keepPersonal = async (draft: Draft, name: string): Promise<void> =>
  addPersonal(draft, name, [...((await policyIn(draft.stored, name))?.personal ?? [])]);

export type Protection = {
  /** Whether the table has personal columns or a row filter. */
  readonly hidesRows: boolean;
  readonly isPersonal: (column: string) => boolean;
};

/** Returns the stricter of a table's stored and planned protection. */
export const protectionIn = async (draft: Draft, name: string): Promise<Protection> => {
  const both = [await policyIn(draft.stored, name), await policyIn(draft, name)];
  const policies = both.filter((policy) => policy !== undefined);

  return {
    hidesRows: policies.some((policy) => policy.personal.size > 0 || restrictsRows(policy)),
    isPersonal: (column) => policies.some(({ personal }) => personal.has(column.toLowerCase())),
  };
};

/** A column of which readers without a grant would see more. */
export type LiftedMask = {
  readonly column: string;
  readonly before: PersonalColumn['shown'];
  readonly after: PersonalColumn['shown'];
};

/** Returns, by table, the masks that a finished draft has kept, and that a run of these definitions would weaken. */
export const liftedMasks = async (
  draft: Draft,
  definitions: readonly DeclaredProtection[],
): Promise<Map<string, LiftedMask[]>> => {
  // No row is read from this draft, so it may lose protection.
  const applied = await openDraft(draft);
  for (const { table, personal = {}, ...declassification } of definitions) {
    const properties = (await findTable(draft.lake, table))?.metadata.properties;
    const changes = declassificationChanges(properties ?? {}, declassification);
    if (!properties || !(personalProperty in properties || Object.keys(changes).length > 0)) {
      continue;
    }

    const declared = withLinkMasks(personal, mergePersonal(declaredPersonal(properties)));
    // What `keepPersonal` gave a rebuilt SQL model is no declaration of its own, so a run would not remember it.
    const stored = lineageProperty in properties ? await findTable(draft.stored.lake, table) : null;
    await setProperties(applied.lake, table, {
      [personalProperty]: JSON.stringify(declared),
      ...masksChange(properties, masksAfterDeclaring(stored?.metadata.properties ?? properties, declared)),
      ...changes,
    });
  }

  const policies = await policiesOf(draft);
  const lifted = new Map<string, LiftedMask[]>();
  for (const { table } of definitions) {
    const kept = (await policyIn(draft, table, policies))?.personal;
    if (!kept?.size) continue;

    const planned = (await policyIn(applied, table, policies))?.personal;
    const masks = [...kept]
      .map(
        ([column, { shown }]): LiftedMask => ({
          column,
          before: shown,
          after: planned?.get(column)?.shown ?? 'clear',
        }),
      )
      .filter(({ column, before, after }) => column !== rowHash && strictness[after] < strictness[before]);
    if (masks.length > 0) lifted.set(table, masks);
  }
  return lifted;
};
