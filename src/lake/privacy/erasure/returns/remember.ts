/** Remembers a person's records before an erasure changes them, so that an interrupted erasure loses no hash. */

import { openStream } from '../../../../platform/duckdb/stream.ts';
import { storedTargets } from '../../../../platform/privacy/first-names.ts';
import { boundToCode } from '../../../../platform/privacy/person-codes.ts';
import {
  type ErasedPerson,
  type ErasedRecord,
  rememberRecords,
  type Treatment,
} from '../../../../platform/privacy/suppressions.ts';
import { cpfPattern, unknownCpf } from '../../../../shared/cpf-mentions.ts';
import { currentSchema } from '../../../iceberg/metadata.ts';
import type { Policies } from '../../../iceberg/policy-schema.ts';
import { planFiles, type ScanFile } from '../../../iceberg/scan/scan.ts';
import { loadTable } from '../../../iceberg/tables.ts';
import { rawColumns } from '../../../layouts/layouts.ts';
import { rawKindOf, rawSourcesOf, sideTableOf } from '../../../layouts/side-tables.ts';
import { eachFileWith } from '../../../maintenance/matching-files.ts';
import { filesBeforeRemovals } from '../../../maintenance/remove-rows.ts';
import type { GovernedTable } from '../../../policies/decide.ts';
import { builtInTables } from '../../../policies/policies.ts';
import { scanPlan } from '../../../scan.ts';
import type { RowSearch } from '../../links/linked-rows.ts';
import type { CaptureIndex } from '../contract.ts';
import type { ErasureDeps, TableRule } from '../erase-table.ts';
import type { SoughtPerson } from '../matching.ts';
import { responsesIn } from '../responses.ts';
import {
  type Holder,
  keyPrefix,
  type People,
  type Planned,
  type RecordShape,
  readShape,
} from './identity.ts';
import { eventShapes, peopleInEvent, visitResponse } from './raw-identity.ts';
import { keySql, peopleInRow, rowSql, watchedIn } from './row-identity.ts';

type Search = People & {
  readonly deps: ErasureDeps & { readonly policies: Policies };
  /** Finds the rows that have the person's CPF or codes. */
  readonly sought: RowSearch;
  readonly captures: CaptureIndex | undefined;
  readonly governed: GovernedTable;
  /** Undefined if the erasure leaves the table as it is. */
  readonly rule: TableRule | undefined;
  /** The files to read, instead of the table's current ones. */
  readonly files?: ScanFile[];
};

/** Yields the rows that mention the person, as one relation for each file. */
async function* mentioningRows({ deps, sought, governed, files }: Search): AsyncGenerator<string> {
  const plan = await planFiles(deps.lake, await loadTable(deps.lake, governed.name));
  const mentions = sought(plan);
  for await (const file of eachFileWith(deps, { ...plan, files: files ?? plan.files }, mentions)) {
    using rows = await scanPlan(deps, { ...plan, files: [file] });
    yield `(FROM ${rows.relation} WHERE ${mentions})`;
  }
}

/** Yields the text `select` of each row that mentions the person, and what the rule does with that row. */
async function* treatedRows(search: Search, select: string): AsyncGenerator<[string, Treatment]> {
  const { deleted = 'false', erasable = 'false' } = search.rule ?? {};
  for await (const rows of mentioningRows(search)) {
    await using found = await openStream(
      search.deps.session.connection,
      `SELECT ${select}, CASE WHEN ${deleted} THEN 'delete' WHEN ${erasable} THEN 'anonymise' ELSE 'keep' END FROM ${rows}`,
    );
    for await (const batch of found.yieldRows()) yield* batch as [string, Treatment][];
  }
}

/**
 * Builds the entry that recognises an erased record if it arrives again. One record can have several entries: for the
 * person's CPF and for each of their codes. All but the first set `isVersion`, so that the record is counted once.
 */
const recordOf = (treatment: Treatment, { person, identities }: Holder, at: number): ErasedRecord => ({
  treatment,
  identities,
  hashOf: person.suppressions[0].hashOf,
  isVersion: at > 0,
});

async function* inRows(search: Search, shape: RecordShape): AsyncGenerator<ErasedRecord> {
  const watched = watchedIn(shape, shape.personal);
  if (watched.length === 0) return;

  // What became of an earlier version says nothing about the current row with its key.
  const isVersion = shape.table !== search.governed.name;
  const known = isVersion ? { ...shape, key: [] } : shape;
  const select = `to_json([${rowSql(shape, watched)}, ${keySql(known)}])::VARCHAR`;

  for await (const [json, treatment] of treatedRows(search, select)) {
    const [row, key]: [string, string] = JSON.parse(json);
    const hasKey = known.key.length > 0 && !JSON.parse(key).includes(null);

    for (const [at, holder] of peopleInRow(search, known, watched, row).entries()) {
      const erasing = holder.subjects.filter(
        ({ erase, column }) => erase === treatment && !known.key.includes(column),
      );
      const keys = hasKey ? erasing.map((subject) => keyPrefix(shape, subject) + key) : [];
      yield { ...recordOf(treatment, holder, at), keys, ...(isVersion && { isVersion }) };
    }
  }
}

/**
 * Like `inRows`, but includes rows that `lastro table delete` removed, because their source file may be loaded again.
 */
async function* inPresentAndDeletedRows(search: Search, shape: RecordShape): AsyncGenerator<ErasedRecord> {
  yield* inRows(search, shape);

  const files = search.rule ? await filesBeforeRemovals(search.deps.lake, search.governed.table) : [];
  if (files.length === 0) return;

  // A deleted row's key may have been reused for someone else, so do not suppress incoming rows by that key alone.
  for await (const record of inRows({ ...search, files }, shape))
    if (record.treatment !== 'keep') yield { ...record, keys: [], isVersion: true };
}

async function* inEvents(search: Search): AsyncGenerator<ErasedRecord> {
  const shapes = await eventShapes(search.deps.lake, search.deps.policies, search.governed.name);
  for await (const [json, treatment] of treatedRows(
    search,
    `to_json({key: ${rawColumns.events.key}, document: ${rawColumns.events.document}})::VARCHAR`,
  ))
    yield* peopleInEvent(search, shapes, JSON.parse(json)).map((holder, at) =>
      recordOf(treatment === 'keep' ? 'keep' : 'delete', holder, at),
    );
}

async function* inResponses(search: Search, silver: RecordShape): AsyncGenerator<ErasedRecord> {
  const { deps, rule, governed } = search;
  const treatment = rule ? 'delete' : 'keep';
  const edited: string[] = [];

  for await (const rows of mentioningRows(search))
    for await (const response of responsesIn(deps.session, rows, 'true')) {
      const records: ErasedRecord[] = [];
      visitResponse(search, silver, response, (holders) => {
        const isKept = holders.every(({ subjects }) => subjects.every(({ keptOn }) => keptOn));
        records.push(...holders.map((holder, at) => recordOf(isKept ? 'keep' : treatment, holder, at)));
        return false;
      });
      if (rule && records.length > 0) edited.push(response.id);
      yield* records;
    }

  await search.captures?.markEdited(governed.name.slice('bronze.'.length), edited);
}

/** Remembers what `rule` is about to do with the person's records in a table. */
export const rememberTable = async (
  deps: Search['deps'],
  person: ErasedPerson & SoughtPerson,
  governed: GovernedTable,
  erasure: Pick<Search, 'rule' | 'sought' | 'captures' | 'isNameOf'>,
): Promise<void> => {
  const { name, table, policy } = governed;
  if ((await builtInTables()).has(name)) return;

  const pattern = new RegExp(cpfPattern(person.cpf));
  const ownCodes = (person.codes ?? []).filter(({ ownership }) => ownership === 'own');
  const stored = await storedTargets(deps.pool);
  const byCode = new Map<string, ErasedPerson>(
    ownCodes.map((each) => [
      `${each.target} ${each.code}`,
      {
        cpf: unknownCpf,
        suppressions: [boundToCode(person.suppressions[0], { ...each, target: stored(each.target) })],
      },
    ]),
  );
  const search: Search = {
    deps,
    governed,
    ...erasure,
    ownerOf: (target, code) => byCode.get(`${target} ${code}`),
    namedIn: (text: string) => (pattern.test(text) ? [person] : []),
  };

  const side = sideTableOf(name, table.metadata.properties);
  const shapeOfTable = async (of: string, planned?: Planned) =>
    readShape(deps.lake, deps.policies, of, planned);
  const raw = rawKindOf(table);
  // A held copy's rows would return to the table that they left.
  const [heldFrom] = erasure.rule && policy.heldSource ? rawSourcesOf(table.metadata.properties) : [];
  const place = heldFrom ?? (side?.kind === 'history' ? side.of : name);
  const ofCopy = {
    columns: currentSchema(table.metadata).fields,
    personal: Object.fromEntries(policy.personal),
  };

  let records: AsyncIterable<ErasedRecord>;
  if (side && raw === 'responses') records = inResponses(search, await shapeOfTable(side.of));
  else if (raw === 'events') records = inEvents(search);
  else records = inPresentAndDeletedRows(search, await shapeOfTable(place, heldFrom ? ofCopy : {}));

  await rememberRecords(deps.pool, person, place, await Array.fromAsync(records));
};
