/** A set of lake definitions, the files that state it, and random edits of it. */
import fc from 'fast-check';
import type { Files } from '../services/builders/installation.ts';

export type Derived = {
  readonly name: string;
  readonly kind: 'gold' | 'domain' | 'transform';
  readonly columns: readonly string[];
  readonly key: string;
  readonly partition: string | undefined;
  readonly about: string | undefined;
  readonly readers: 'lake' | undefined;
  readonly zone: string | undefined;
  readonly declassify: string | undefined;
  /** Whether the definition says `zona` for `zone`. */
  readonly isMisspelt?: boolean;
};

export type Source = {
  readonly name: string;
  /** The filter in the request's query. */
  readonly uf: string | undefined;
  readonly amount: 'bruto' | 'liquido';
  readonly isMasked: boolean;
  readonly readers: 'lake' | undefined;
};

export type Definitions = {
  readonly source: Source;
  readonly events: string;
  readonly inbox: string;
  /** The installation's zone. */
  readonly zone: string | undefined;
  readonly derived: readonly Derived[];
};

export const records = [1, 2, 3, 4, 5, 6].map((id) => ({
  id,
  uf: id % 3 ? 'SP' : 'RJ',
  em: `2027-01-0${1 + (id % 2)}T0${id}:00:00Z`,
  bruto: id * 10,
  liquido: id * 9,
}));

const fromEvents = `(SELECT (payload ->> 'id')::BIGINT AS id, payload ->> 'uf' AS uf, (payload ->> 'em')::TIMESTAMPTZ AS em,
  (payload ->> 'bruto')::INT AS valor FROM events)`;

const sqlOf = ({ kind, columns }: Derived, source: Source): string => {
  const list = columns.map((name) => (name === 'dia' ? 'em::DATE AS dia' : name)).join(', ');
  return `SELECT ${list} FROM ${kind === 'domain' ? fromEvents : `silver.${source.name}`}`;
};

const zoneOf = ({ zone, isMisspelt }: Derived): Record<string, string | undefined> =>
  isMisspelt ? { zona: zone ?? 'UTC' } : { zone };

const sqlFile = (table: Derived, source: Source): string => {
  const { key, partition, about, readers, declassify } = table;
  const headers = Object.entries({ key, partition, about, readers, ...zoneOf(table), declassify }).filter(
    ([, value]) => value,
  );
  return [...headers.map(([name, value]) => `-- ${name}: ${value}`), sqlOf(table, source)].join('\n');
};

const pipelineFile = ({ source, derived }: Definitions, url: string): string => {
  const gold = derived
    .filter(({ kind }) => kind === 'gold')
    .map((table) => {
      const { name, key, partition, about, readers, declassify } = table;
      const incremental = partition && { column: partition };
      return {
        name,
        key: key.split(', '),
        incremental,
        about,
        readers,
        ...zoneOf(table),
        declassify,
        sql: sqlOf(table, source),
      };
    });

  const declaration = {
    name: source.name,
    about: 'Sales',
    readers: source.readers,
    personal: source.isMasked ? { uf: 'masked' } : undefined,
    source: { kind: 'http', base: { env: 'VENDAS_URL', default: url }, path: `/?uf=${source.uf ?? ''}` },
    windows: { full: true, every: 'day' },
    silver: {
      key: ['id'],
      ignore: [source.amount === 'bruto' ? 'liquido' : 'bruto'],
      columns: {
        id: { type: 'long' },
        uf: { type: 'string' },
        em: { type: 'timestamptz' },
        valor: { type: 'int', from: source.amount },
      },
    },
    gold,
  };
  return `export default ({ definePipeline }) => definePipeline(${JSON.stringify(declaration)});`;
};

/** `gold.painel` reads the first derived table, whatever its kind and name. */
export const filesOf = (definitions: Definitions, url: string): Files => {
  const { source, events, inbox, derived } = definitions;
  const folders = { domain: 'files/domains', transform: 'transforms/gold' };
  const sqlFiles = derived.flatMap((table) =>
    table.kind === 'gold' ? [] : [[`${folders[table.kind]}/${table.name}.sql`, sqlFile(table, source)]],
  );

  return {
    [`pipelines/${source.name}.ts`]: pipelineFile(definitions, url),
    'consolidations.yml': `${events}: { source: ${inbox}, cron: "0 3 1 1 *", domains: files/domains }`,
    [`${inbox}/a.jsonl`]: records.map((record) => JSON.stringify(record)).join('\n'),
    'files/domains/README.md': '',
    'transforms/gold/painel.sql': `FROM gold.${derived[0]?.name}`,
    ...Object.fromEntries(sqlFiles),
  };
};

const optional = <T>(value: T): fc.Arbitrary<T | undefined> => fc.constantFrom(undefined, value);

const shapes = fc.shuffledSubarray(['uf', 'dia', 'valor'], { minLength: 1 }).chain((others) =>
  fc.record({
    columns: fc.shuffledSubarray(['id', ...others], { minLength: others.length + 1 }),
    key: fc.constantFrom('id', ...others.map((name) => `${name}, id`)),
    partition: fc.constantFrom(undefined, ...others),
  }),
);

const zones = fc.constantFrom(undefined, 'America/Sao_Paulo', 'UTC');

const settings = fc.record({
  about: optional('Sales by day'),
  readers: optional('lake' as const),
  zone: zones,
  declassify: optional('States are public'),
});

const kinds = fc.constantFrom('gold', 'domain', 'transform');

const tables = fc
  .tuple(shapes, settings, kinds)
  .map(([shape, setting, kind]): Omit<Derived, 'name'> => ({ ...shape, ...setting, kind }));

const sources = fc.record({
  uf: fc.constantFrom(undefined, 'SP'),
  amount: fc.constantFrom('bruto', 'liquido'),
  isMasked: fc.boolean(),
  readers: optional('lake' as const),
});

export const firstDefinitions: fc.Arbitrary<Definitions> = fc
  .tuple(sources, fc.array(tables, { minLength: 5, maxLength: 5 }))
  .map(([source, derived]) => ({
    source: { name: 'vendas', ...source },
    events: 'gold.eventos',
    inbox: 'files/inbox',
    zone: undefined,
    derived: derived.map((table, at) => ({ ...table, name: `t${at}` })),
  }));

const at = fc.nat(9);

export const edits = fc.oneof(
  { weight: 4, arbitrary: fc.record({ change: fc.oneof(shapes, settings), at }) },
  { weight: 3, arbitrary: fc.record({ change: fc.record({ kind: kinds }), at }) },
  { weight: 2, arbitrary: fc.record({ step: fc.constantFrom('rename', 'remove'), at }) },
  fc.record({ add: tables }),
  fc.record({ source: sources }),
  fc.record({ move: fc.constantFrom('pipeline', 'events', 'inbox') }),
  fc.record({ change: fc.constant({ isMisspelt: true }), at }),
  fc.record({ zone: zones }),
);

export type Edit = typeof edits extends fc.Arbitrary<infer Each> ? Each : never;

/** `unique` makes new names, because a table that was kept keeps its name. */
export const applyEdit = (definitions: Definitions, edit: Edit, unique: string): Definitions => {
  const { source, derived } = definitions;
  if ('add' in edit) {
    return { ...definitions, derived: [...derived, { ...edit.add, name: `n${unique}` }] };
  }
  if ('source' in edit) {
    // A table remembers a mask whose declaration is removed, so it differs from a fresh one on purpose.
    const isMasked = source.isMasked || edit.source.isMasked;
    return { ...definitions, source: { ...source, ...edit.source, isMasked } };
  }
  if ('zone' in edit) {
    return { ...definitions, zone: edit.zone };
  }
  if ('move' in edit) {
    const moves = {
      inbox: { inbox: `files/inbox${unique}` },
      events: { events: `gold.eventos${unique}` },
      pipeline: { source: { ...source, name: `vendas${unique}` } },
    };
    return { ...definitions, ...moves[edit.move] };
  }

  const edited = (table: Derived): Derived[] => {
    if ('change' in edit) {
      return [{ ...table, ...edit.change }];
    }
    return edit.step === 'remove' && derived.length > 1 ? [] : [{ ...table, name: `r${unique}` }];
  };
  return {
    ...definitions,
    derived: derived.flatMap((table, index) => (index === edit.at % derived.length ? edited(table) : table)),
  };
};

export const speltRight = (definitions: Definitions): Definitions => ({
  ...definitions,
  derived: definitions.derived.map(({ isMisspelt: _isMisspelt, ...table }) => table),
});
