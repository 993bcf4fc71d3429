import { isDeepStrictEqual } from 'node:util';
import {
  checkNewLinks,
  currentSchema,
  declaredPersonal,
  declarePersonal,
  examineRows,
  type Field,
  findPossibleLinks,
  findTable,
  hasLink,
  type Lake,
  linkOption,
  loadTable,
  masksChange,
  mergePersonal,
  ownPolicy,
  type Personal,
  type PersonalColumn,
  parsePersonal,
  personalSchema,
  rememberedMasks,
  requireOnePersonEach,
  type Table,
  type TableProperties,
} from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import { findColumn } from './inputs/schema.ts';
import {
  linkRemovedNotice,
  linkReplacedNotice,
  linkSuggestedNotice,
  personalDataMaskedNotice,
} from './notices.ts';
import type { LoadRequest } from './request.ts';
import type { Work } from './work.ts';

type PersonalColumns = NonNullable<LoadRequest['personal']>;

export type PersonalFlags = { personal?: readonly string[]; retain?: string; ground?: string };

const oneOf = <const Word extends string>(
  known: readonly Word[],
  words: readonly string[],
): Word | undefined => known.find((word) => words.includes(word));

/** Parses `via=core.clientes`. `via=none` removes the column's link, and also its `erase` and `retain` settings. */
const linkOf = (word: string | undefined): Partial<PersonalColumn> => {
  const via = word?.slice('via='.length);
  if (via === undefined) return {};
  if (via === 'none') return { via: undefined, erase: undefined, retain: undefined };

  if (!personalSchema.safeParse({ column: { via } }).success)
    throw new ExpectedError(
      `--personal: expected via=NAMESPACE.TABLE[.COLUMN], such as via=core.clientes; found ${word}`,
    );
  return { via };
};

/**
 * Parses `with=nome+email`. On a column that identifies a person, such as a CPF, this option lists the row's other
 * columns that describe the same person.
 */
const ownColumnsOf = (word: string | undefined): Partial<PersonalColumn> => {
  const names = word?.slice('with='.length);
  if (names === undefined) return {};
  return { with: names === 'none' ? [] : names.split('+') };
};

/** Reads `--retain encerrado_em:1825` with an optional `:linked` or `:unlinked`. @throws ExpectedError */
export const parseRetain = ({ retain }: PersonalFlags): PersonalColumn['retain'] => {
  if (retain === undefined) return undefined;

  const [, from, days, reach] = /^(.+):([1-9]\d{0,5})(?::(linked|unlinked))?$/.exec(retain) ?? [];
  if (!from) {
    throw new ExpectedError('--retain: expected COLUMN:DAYS[:linked|unlinked], such as encerrado_em:1825');
  }
  return { from, days: Number(days), ...(reach && { linked: reach === 'linked' }) };
};

/** Reads `--personal cpf:delete,nome:hidden` and `--ground`. @throws ExpectedError */
export const personalOf = ({ personal = [], ground }: PersonalFlags): PersonalColumns | undefined => {
  const columns = personal.map((text): [string, Partial<PersonalColumn>] => {
    const [name = '', ...words] = text.split(':');
    const [shown, erase] = [
      oneOf(['masked', 'hidden', 'clear'], words),
      oneOf(['delete', 'anonymise'], words),
    ];
    const link = words.find((word) => word.startsWith('via='));
    const own = words.find((word) => word.startsWith('with='));
    if (name === '' || words.length > [shown, erase, link, own].filter(Boolean).length)
      throw new ExpectedError(
        `--personal: expected COLUMN[:masked|hidden|clear][:delete|anonymise], found ${text}. A column of codes also takes :via=TABLE, and one of several people's :with=COLUMN+COLUMN`,
      );
    return [
      name,
      {
        ...linkOf(link),
        ...ownColumnsOf(own),
        ...(shown && { shown }),
        ...(erase && { erase }),
        ...(ground ? { ground } : {}),
      },
    ];
  });
  if (ground !== undefined && columns.length === 0) throw new ExpectedError('--ground needs --personal');
  return columns.length > 0 ? Object.fromEntries(columns) : undefined;
};

/**
 * Adds `--retain` to the columns that this load declares with `erase`, or else to those that were declared so before.
 * @throws ExpectedError if there are none, or if the policy file would override the period
 */
const withRetain = async ({ deps, request }: Work): Promise<PersonalColumns | undefined> => {
  const { table, retain, personal = {} } = request;
  if (!retain) return request.personal;

  const given = Object.entries(personal).filter(([, { erase }]) => erase);
  if (given.length > 0) {
    return {
      ...personal,
      ...Object.fromEntries(given.map(([name, column]) => [name, { ...column, retain }])),
    };
  }

  const known = mergePersonal(parsePersonal(withStored(await findTable(deps.lake, table), personal)));
  const inPolicyFile = new Map(deps.policies ? ownPolicy(deps.policies, table).personal : []);
  const erasing = [...mergePersonal([...known, ...inPolicyFile])].filter(
    ([, { erase, parties }]) => erase ?? parties,
  );
  if (erasing.length === 0) {
    throw new ExpectedError(
      '--retain limits an erasure: it needs --personal COLUMN:delete or COLUMN:anonymise',
    );
  }

  const declared = new Map(Object.entries(personal).map(([name, column]) => [name.toLowerCase(), column]));
  for (const [name] of erasing) {
    if (!isDeepStrictEqual(inPolicyFile.get(name)?.retain ?? retain, retain)) {
      throw new ExpectedError(
        `--retain: the policy file sets the period of ${table}.${name}; change it there`,
      );
    }
    // The strictest mask wins, so `clear` leaves the choice to the policy file.
    declared.set(name, { shown: known.get(name)?.shown ?? 'clear', ...declared.get(name), retain });
  }
  return Object.fromEntries(declared);
};

/**
 * Returns `work` with the column names of `--personal` and `--retain` changed to the table's spelling of them.
 * @throws ExpectedError if a declaration names an unknown column, which would leave the intended column
 * unprotected, or if a link is broken
 */
export const withPersonalColumns = async (
  work: Work,
  columns: readonly Pick<Field, 'name' | 'type'>[],
): Promise<Work> => {
  const { deps, request } = work;
  const asked = await withRetain(work);
  if (!asked) return work;

  const declared = Object.entries(asked);
  const named = declared.flatMap(([name, { retain, with: own = [] }]) => [
    name,
    ...own,
    ...(retain ? [retain.from] : []),
  ]);
  const missing = [...new Set(named)].filter((name) => !findColumn(columns, name));
  if (missing.length > 0)
    throw new ExpectedError(
      `--personal or --retain: no column ${missing.join(', ')}; the columns are ${columns.map(({ name }) => name).join(', ')}`,
    );

  const nameOf = (name: string): string => findColumn(columns, name)?.name ?? name;
  const personal = Object.fromEntries(
    declared.map(([name, column]) => [
      nameOf(name),
      {
        ...column,
        ...(column.with && { with: column.with.map(nameOf) }),
        ...(column.retain && { retain: { ...column.retain, from: nameOf(column.retain.from) } }),
      },
    ]),
  );

  const table = await findTable(deps.lake, request.table);
  await checkNewLinks(deps.lake, request.table, columns, withStored(table, personal));
  await requireOnePersonEach(deps.lake, request.table, columns, withStored(table, personal));

  return { ...work, request: { ...request, personal } };
};

/** Adds a notice for each `via` link (a column's reference to a table of people) that the load removes or replaces. */
export const noteLinkChanges = ({ request, notices }: Work, before: Table): void => {
  const known = new Map(declaredPersonal(before.metadata.properties));

  for (const [name, column] of Object.entries(request.personal ?? {})) {
    const earlier = known.get(name)?.via;
    if (!('via' in column) || column.via === earlier) continue;

    if (column.via && earlier) notices.push(linkReplacedNotice({ name, earlier, via: column.via }));
    if (!column.via) notices.push(linkRemovedNotice({ name, earlier }));
  }
};

/** Merges declarations into those that the table has. A stored setting is kept unless it is given again. */
const withStored = (table: Table | null, personal: PersonalColumns): Personal => {
  const known = Object.fromEntries(table ? declaredPersonal(table.metadata.properties) : []);
  const changed = Object.entries(personal).map(([name, column]) => [
    name,
    { ...(!column.via && { shown: 'masked' }), ...known[name], ...column },
  ]);
  return { ...known, ...Object.fromEntries(changed) };
};

/** Adds personal-data declarations to the table. */
export const addPersonal = async (
  lake: Lake,
  table: Table,
  personal: PersonalColumns | undefined,
  columns?: readonly Pick<Field, 'name' | 'type'>[],
): Promise<Table> => (personal ? declarePersonal(lake, table, withStored(table, personal), columns) : table);

/** Suggests a `via` link if no column identifies the person whom each row is about. */
const noteLinks = async (
  { deps: { lake, policies }, request, notices }: Work,
  properties: TableProperties,
  columns: readonly { name: string }[],
): Promise<void> => {
  if (!policies) return;

  const declared = ownPolicy(policies, request.table, properties).personal;
  const isIdentified = columns.some(({ name }) => {
    const { erase, via } = { ...declared.get(name.toLowerCase()), ...request.personal?.[name] };
    return erase ?? via;
  });
  const links = isIdentified ? [] : await findPossibleLinks({ lake, policies }, request.table, columns);
  const [link] = links;
  if (link)
    notices.push(linkSuggestedNotice({ column: link.column, via: link.via, option: linkOption(link) }));
};

/** Says in one line which columns are masked although nothing declares them, if `before` did not mask them. */
const noteFound = (work: Work, before: TableProperties, after: TableProperties, verb: string): void => {
  const { deps, request, notices } = work;
  const maskedIn = (properties: TableProperties): string[] => Object.keys(rememberedMasks(properties).found);
  const listed = deps.policies ? ownPolicy(deps.policies, request.table).personal.keys() : [];
  const declared = [
    ...listed,
    ...declaredPersonal(after).map(([name]) => name),
    ...Object.keys(request.personal ?? {}),
  ];

  const found = maskedIn(after).filter(
    (name) => !maskedIn(before).includes(name) && !declared.includes(name),
  );
  if (found.length > 0) {
    notices.push(personalDataMaskedNotice({ verb, found }));
  }
};

/** After a load's commit: names the columns that it masked, and suggests a link. */
export const noteMasked = async (work: Work, before: Table): Promise<void> => {
  const { metadata } = await loadTable(work.deps.lake, work.request.table);

  await noteLinks(work, metadata.properties, currentSchema(metadata).fields);
  noteFound(work, before.metadata.properties, metadata.properties, 'masked');
};

/** For a dry run: names the columns of `relation` that the load would mask, and suggests a link. */
export const noteUndeclared = async (
  work: Work,
  relation: string,
  columns: readonly Pick<Field, 'name' | 'type'>[],
): Promise<void> => {
  const { properties = {} } = (await findTable(work.deps.lake, work.request.table))?.metadata ?? {};
  const { deps, request, session } = work;
  const stored = deps.policies
    ? ownPolicy(deps.policies, request.table, properties).personal
    : declaredPersonal(properties);
  const isLinked = hasLink(new Map([...stored, ...Object.entries(request.personal ?? {})]));
  const masks = await examineRows(session, relation, columns, rememberedMasks(properties), isLinked);

  await noteLinks(work, properties, columns);
  noteFound(work, properties, { ...properties, ...masksChange(properties, masks) }, 'would mask');
};
