// @module-tag slow
// @module-tag extended
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { random } from '../../../sandbox/random.ts';
import { mintToken } from '../../../sandbox/token.ts';
import { order as dynamoOrder } from '../../../test/archive/test-archive.ts';
import {
  isErasable,
  isExpired,
  isMandateHeld,
  type ModelOrder,
  type Rules,
  shortening,
} from '../../../test/erasure/retention-model.ts';
import {
  type Installation,
  objectsNaming,
  openInstallation,
  query,
} from '../../../test/recovery/installation.ts';
import { openSnapshots, type Snapshots } from '../../../test/recovery/snapshots.ts';
import { applyMandates, orderBody } from '../../../test/recovery/stored-desk.ts';
import { isDecided, openDesk } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { times } from '../../../test/services/runner/times.ts';
import { removeExpired } from '../../orders/housekeeping.ts';
import { silentLog } from '../../platform/log.ts';
import { storeMails } from '../../platform/messaging/mail.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import type { Receipt } from '../receipt/receipts.ts';

const areas = ['JUR01', 'JUR02'];
const ages = [1, 4, 7, 12];
/** Each company has one director who leaves before the sequence starts. */
const directors = [1, 2, 3].map((n) => ({ person: cpfNumber(700 + n), company: cnpjNumber(700 + n) }));

let site: Installation;
let snapshots: Snapshots;
afterEach(async () => {
  await snapshots.close();
  await site.close();
});

type World = Rules & {
  readonly pick: <Item>(items: readonly Item[]) => Item;
  readonly orders: ModelOrder[];
  /** The orders, mandate entries and lake rows that an erasure removed. */
  readonly erased: Set<string>;
  restore: () => Promise<void>;
  serial: number;
};

const mandatesWith = (hasDirectors: boolean) => ({
  areas: areas.map((id) => ({ id, name: id, notify: false })),
  companies: directors.map(({ person, company }, n) => ({
    cnpj: company,
    name: `Empresa ${n}`,
    rules: [{ power: '*', signers: [{ diretor: 1 }] }],
    people: [
      { cpf: cpfNumber(800 + n), name: `Diretor Fixo ${n}`, role: 'diretor' },
      ...(hasDirectors ? [{ cpf: person, name: `Antiga Diretora ${n}`, role: 'diretor' }] : []),
    ],
  })),
});

const daysOf = (years: number): number => years * 366 + 20;

const placeDeskOrders = async (world: World): Promise<void> => {
  const database = { pool: site.pool(), url: snapshots.url(), drop: async () => {} };
  const desk = await openDesk({ database, env: { ...site.env, PARTNERS_URL: '' } });
  try {
    for (const area of areas) {
      const scope = 'orders:read orders:write';
      const { token: as } = await mintToken({ issuer: desk.sandbox.issuer, area, isStored: true, scope });
      for (const director of [...directors, world.pick(directors)]) {
        const body = { ...orderBody({ cnpj: director.company, cpf: '' }), areaId: area };
        const { orderKey: id } = await desk.place(body, { as });
        await desk.until(id, isDecided, { as });
        await desk.call('POST', `/v1/orders/${id}/withdraw`, {
          as,
          body: { reason: 'Desistência do cliente' },
        });
        world.orders.push({ id, place: 'desk', area, years: world.pick(ages), ...director });
      }
    }
  } finally {
    await desk.close();
  }

  const shifted = ['data_criacao', 'data_atualizacao', 'decidido_em', 'excluir_em'].map(
    (column) => `${column} = ${column} - make_interval(days => $2)`,
  );
  for (const { id, years } of world.orders)
    await site.pool().query(`UPDATE envelopes SET ${shifted} WHERE envelope_id = $1`, [id, daysOf(years)]);
  await site.pool().query(`UPDATE versoes_mandato SET vigente_desde = now() - interval '20 years'`);
};

const archive = async (world: World): Promise<void> => {
  // An erased person gets no new orders, so that their receipt stays true.
  const present = directors.filter(({ person }) => !world.erased.has(`asked ${person}`));
  const added = present.map(
    (director): ModelOrder => ({
      id: `dyn-${++world.serial}`,
      place: 'archive',
      area: world.pick(areas),
      years: world.pick(ages),
      ...director,
    }),
  );
  const items = added.map(({ id, area, person, company, years }) => {
    const at = { S: new Date(Date.now() - daysOf(years) * 86_400_000).toISOString() };
    const participant = {
      M: { cliente_participante_id: { S: company }, metadados: { M: {} }, logs_eventos: { L: [] } },
    };
    return dynamoOrder(id, {
      area_id: { S: area },
      cliente_requisitante_id: { S: person },
      participantes: { L: [participant] },
      data_criacao: at,
      data_atualizacao: at,
    });
  });

  await site.dynamo.load(items);
  await site.lastro('archive', 'run');
  world.orders.push(...added);
};

/** What the installation has: the ids of orders, `mandate CPF`, `mail CPF` and `row CPF`. */
const holdings = async (): Promise<Set<string>> => {
  const { rows } = await site.pool().query<{ id: string }>(
    `SELECT envelope_id COLLATE "default" AS id FROM envelopes
     UNION SELECT 'mail ' || documento FROM emails
     UNION SELECT 'mandate ' || cpf FROM unnest($1::text[]) cpf, versoes_mandato WHERE strpos(conteudo, cpf) > 0`,
    [directors.map(({ person }) => person)],
  );
  const inLake = await query<{ id: string }>(
    site,
    `SELECT ordem_id AS id FROM ordens.ordens_arquivadas UNION ALL SELECT 'row ' || cpf FROM credito.socios`,
  );
  return new Set([...rows, ...inLake].map(({ id }) => id));
};

/** Every column and folder of the store that has a CPF, as a receipt names them. */
const placesWith = async (cpf: string): Promise<string[]> => {
  const { rows: tables } = await site
    .pool()
    .query<{ name: string }>(
      `SELECT oid::regclass::text AS name FROM pg_class WHERE relkind = 'r' AND relnamespace::regnamespace::text !~ '^(pg_|information)'`,
    );
  const places: string[] = [];
  for (const { name } of tables) {
    const { rows } = await site
      .pool()
      .query<{ key: string }>(
        `SELECT DISTINCT c.key FROM ${name} t, jsonb_each_text(to_jsonb(t.*)) c WHERE strpos(c.value, $1) > 0`,
        [cpf],
      );
    places.push(...rows.map(({ key }) => `database ${name}.${key}`));
  }

  for (const key of await objectsNaming(site, [cpf])) {
    const [, namespace, table] = /^warehouse\/([^/]+)\/([^/]+)-[0-9a-f]{8}\//.exec(key) ?? [];
    places.push(table ? `lake ${namespace}.${table}` : `store ${key.split('/')[0]}/`);
  }
  return places;
};

/** A step returns the holdings that it must remove. Everything else must stay. */
type Step = (world: World, present: readonly ModelOrder[]) => Promise<readonly string[] | undefined>;

const hold: Step = async (world, present) => {
  const { person, company } = world.pick(directors);
  const subject = world.pick([
    person,
    company,
    world.pick(areas),
    ...present.slice(0, 1).map(() => world.pick(present).id),
  ]);
  await site.lastro('hold', subject, '--reason', 'Processo 1');
  world.holds.add(subject);
  return [];
};

const release: Step = async (world) => {
  if (world.holds.size === 0) return [];
  const subject = world.pick([...world.holds]);
  await site.lastro('hold', subject, '--release');
  world.holds.delete(subject);
  return [];
};

const period: Step = async (world, present) => {
  const [area, years] = [world.pick(areas), world.pick([3, 5, 15])];
  if (world.pick([true, false, false])) {
    const isShorter = years < (world.periods.get(area)?.years ?? 0);
    const { exitCode } = await site.attempt(
      'archive',
      'area',
      area,
      '--retention-months',
      String(years * 12),
    );
    expect(exitCode).toBe(isShorter ? 1 : 0);
    if (isShorter) return [];

    if (world.periods.get(area)?.years !== years) world.periods.set(area, { years, isConfirmed: false });
    return [];
  }

  const { asks, due } = shortening(world, present, area, years);
  const first = await site.attempt('retention', area, '--period', `${years}y`, '--json');
  expect(JSON.parse(first.stdout)).toMatchObject({ changed: !asks, due });
  if (asks) await site.lastro('retention', area, '--period', `${years}y`, '--confirm', String(due));
  world.periods.set(area, { years, isConfirmed: true });
  return [];
};

const expire: Step = async (world, present) => {
  await site.withLake(({ store }) =>
    removeExpired({ db: site.pool(), store, clock: site.clock, log: silentLog() }),
  );
  await site.lastro('archive', 'expired', '--remove', '100');
  return present.filter((order) => isExpired(world, order)).map(({ id }) => id);
};

const erase: Step = async (world, present) => {
  const { person, company } = world.pick(directors);
  const reference = `LGPD-${++world.serial}`;
  expect((await site.attempt('erase', person, '--reference', reference)).error).toBeUndefined();

  const { remaining, expiring, kept } = await site.lastro<Receipt>('report', 'erasure', reference);
  const own = present.filter((order) => order.person === person);
  const keptOrders = kept.filter(({ place }) => place === 'desk' || place === 'archive').map(({ id }) => id);
  expect(keptOrders.sort()).toEqual(
    own
      .filter((order) => !isErasable(world, order))
      .map(({ id }) => id)
      .sort(),
  );
  expect((await placesWith(person)).filter((place) => ![...remaining, ...expiring].includes(place))).toEqual(
    [],
  );

  const gone = [
    `mail ${person}`,
    ...own.filter((order) => isErasable(world, order)).map(({ id }) => id),
    ...(isMandateHeld(world, present, person, company) ? [] : [`mandate ${person}`]),
    ...(world.holds.has(person) || world.holds.has(company) ? [] : [`row ${person}`]),
  ];
  for (const id of [...gone, `asked ${person}`]) world.erased.add(id);
  return gone;
};

/** Orders that had expired may come back with a restore, so it returns no exact result. */
const restore: Step = async (world) => {
  await world.restore();
  await site.pool().query(`UPDATE leases SET expires_at = now() - interval '1 second'`);
  expect(await site.lastro('database', 'restored', '--reason', 'test')).toMatchObject({
    reconciliation: { finished: true, problems: [] },
  });
  world.restore = await snapshots.take();
  return undefined;
};

const steps: Record<string, Step> = {
  hold,
  release,
  period,
  expire,
  erase,
  restore,
  archive: (world) => archive(world).then(() => []),
};
const weighted = 'hold hold hold release period period expire erase erase erase restore archive'.split(' ');

const seeds = Array.from(
  { length: times(1, 12) },
  (_, n) => Number(process.env['LASTRO_TEST_SEED'] ?? 1) + n,
);

it.each(seeds)(
  'holds, period changes, erasures, archiving and restores remove exactly what the manual says (seed %i)',
  async (seed) => {
    site = await openInstallation();
    snapshots = await openSnapshots(site);
    const { pick } = random(seed);
    const world: World = {
      pick,
      holds: new Set(),
      periods: new Map(),
      orders: [],
      erased: new Set(),
      restore: async () => {},
      serial: 0,
    };

    await applyMandates(site, mandatesWith(true));
    await placeDeskOrders(world);
    await applyMandates(site, mandatesWith(false));
    const csv = join(site.folder, 'socios.csv');
    await writeFile(
      csv,
      `cpf,cnpj\n${directors.map(({ person, company }) => `${person},${company}\n`).join('')}`,
    );
    await site.lastro('load', csv, '--table', 'credito.socios', '--personal', 'cpf:delete');
    const unsent = directors.map(({ person }, n) => ({
      id: `mail-${n}`,
      to: `${n}@example.com`,
      document: person,
      subject: 'a',
      text: 'b',
    }));
    await transaction(site.pool(), (tx) => storeMails(tx, unsent, new Date()));
    await archive(world);
    world.restore = await snapshots.take();

    const history: string[] = [];
    let before = await holdings();
    const names = [
      ...Array.from({ length: times(12, 24) }, () => pick(weighted)),
      'erase',
      'restore',
      'expire',
    ];
    for (const name of names) {
      history.push(name);
      const gone = await steps[name]?.(
        world,
        world.orders.filter(({ id }) => before.has(id)),
      );
      const after = await holdings();
      const lost = [...before].filter((id) => !after.has(id));

      expect(lost.sort(), history.join(' ')).toEqual((gone ?? []).filter((id) => before.has(id)).sort());
      expect(
        [...after].filter((id) => world.erased.has(id)),
        history.join(' '),
      ).toEqual([]);
      const { holds } = await site.lastro<{ holds: { subject: string }[] }>('hold');
      expect(new Set(holds.map(({ subject }) => subject))).toEqual(world.holds);
      before = after;
    }
  },
  600_000,
);
