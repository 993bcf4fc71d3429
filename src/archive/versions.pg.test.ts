// @module-tag slow
// Random full, partial, replayed and late writes between archive runs. The reference model shares no code with Lastro.
import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { type Json, type JsonMap, javaMapping, openJavaOrders } from '../../test/archive/java-orders.ts';
import { times } from '../../test/services/runner/times.ts';
import { currentArchivedOrders } from './table/current-view.ts';

/** Each document in the forms in which a table may store it. The first is the archive's. */
const companies: Json[][] = [
  ['01234567000195', '01.234.567/0001-95', '1234567000195', 1234567000195],
  ['22334455000186', '22.334.455/0001-86', 22334455000186],
];
const people: Json[][] = [
  ['01234567113', '012.345.671-13', '1234567113', 1234567113],
  ['52345671505', '523.456.715-05', 52345671505],
];
const documentOf = (form: Json | undefined) =>
  [...companies, ...people].find((forms) => forms.includes(form ?? ''))?.[0];

/** Two spellings of the first time, and one that is too recent to archive. */
const updateTimes = [
  '2024-06-01T12:00:00.000456789Z',
  '2024-06-01T09:00-03:00',
  '2024-06-01T10:00:00-0300',
  '2024-07-01T00:00:00Z',
  '2024-08-01T00:00:00.5Z',
  new Date(Date.now() - 86_400_000).toISOString(),
];

const ids = Array.from({ length: 16 }, (_, at) => `o${at}`);

const anyWrite = fc.record({
  order: fc.nat(ids.length - 1),
  kind: fc.constantFrom('full', 'full', 'update', 'timeless', 'header', 'signers', 'replay'),
  status: fc.constantFrom('SIGNED', 'SIGNED', 'CANCELLED', 'EXPIRED', 'PENDING'),
  updatedAt: fc.constantFrom(...updateTimes),
  createdAt: fc.constantFrom('2024-03-10T12:00:00Z', '2024-03-10T12:00:00Z', '2024-04-10T12:00:00Z'),
  area: fc.constantFrom('GIRO', 'GIRO', 'CAMBIO'),
  signers: fc.array(fc.constantFrom(...people.flat()), { minLength: 1, maxLength: 2 }),
  amount: fc.integer({ min: 1, max: 9_999 }),
  choice: fc.nat(1_000),
});

type Write = typeof anyWrite extends fc.Arbitrary<infer Value> ? Value : never;

const itemOf = (
  { order, kind, signers, amount, choice, ...write }: Write,
  history: readonly JsonMap[],
): JsonMap => {
  const { status, updatedAt } = write;
  const id = ids[order] ?? '';
  const forms = companies[order % 2] ?? [];
  const customer = { document: forms[choice % forms.length] ?? '' };
  const entries = signers.map((document) => ({ document }));
  const earlier = history.filter((item) => item.id === id);
  const full = {
    id,
    ...write,
    customer: { ...customer, name: `Empresa ${choice}` },
    signers: entries,
    amount,
    version: choice % 5,
  };

  return {
    full,
    update: { id, status, updatedAt },
    timeless: { id, status },
    header: { id, ...write, customer },
    signers: { id, updatedAt, signers: entries },
    replay: earlier[choice % earlier.length] ?? full,
  }[kind];
};

type Version = { readonly written: JsonMap; readonly whole: JsonMap };

const required = ['area', 'customer', 'createdAt', 'updatedAt', 'status'];
const isWhole = (item: JsonMap): boolean => required.every((name) => name in item);
const timeOf = ({ updatedAt }: JsonMap): number => Date.parse(String(updatedAt));

/** The reference model of one order: its item in the table, and its versions in the order of their archiving. */
const openModel = () => {
  const model = { item: undefined as JsonMap | undefined, versions: [] as Version[] };

  const latestOf = (orders: readonly JsonMap[]) =>
    orders.reduce<JsonMap | undefined>(
      (best, order) => (best && timeOf(best) > timeOf(order) ? best : order),
      undefined,
    );
  const archived = () => latestOf(model.versions.map(({ whole }) => whole));
  const isReplay = () => model.versions.some(({ written }) => isDeepStrictEqual(written, model.item));
  const isPartial = (item: JsonMap) => !isWhole(item) || (!item.signers && archived()?.signers !== undefined);

  /** The order as the table's item shows it. */
  const live = (): JsonMap | undefined => {
    const [item, base] = [model.item, archived()];
    if (!item || !base || !isPartial(item)) {
      return item && isWhole(item) ? item : undefined;
    }
    return { ...base, ...item, customer: { ...(base.customer as JsonMap), ...(item.customer as JsonMap) } };
  };

  const latest = () => latestOf([archived() ?? [], (!isReplay() && live()) || []].flat());

  return {
    model,
    archived,
    latest,
    run: (): void => {
      const [written, whole] = [model.item, live()];
      if (written && whole && whole.status !== 'PENDING' && timeOf(whole) < Date.parse('2025-01-01')) {
        model.versions.push(...(isReplay() ? [] : [{ written, whole }]));
        model.item = undefined;
      }
    },
    restore: (): void => {
      const mayReplace =
        model.item &&
        isPartial(model.item) &&
        (isReplay() || latest() !== archived() || isDeepStrictEqual(live(), archived()));
      if (archived() && (!model.item || mayReplace)) {
        model.item = latest();
      }
    },
  };
};

const statuses: Record<string, string> = javaMapping.statuses;

const rowOf = (order: JsonMap) => ({
  ordem_id: order.id,
  area_id: order.area,
  status_ordem: statuses[String(order.status)],
  cliente_requisitante_id: documentOf((order.customer as JsonMap).document),
  cliente_participante_id:
    (order.signers as JsonMap[] | undefined)?.map(({ document }) => documentOf(document)) ?? null,
  valor_centavos: order.amount === undefined ? null : Number(order.amount) * 100,
  empresa: (order.customer as JsonMap).name ?? null,
});

const byId = <Row extends { ordem_id?: unknown }>(rows: Row[]): Row[] =>
  rows.toSorted((one, other) => (String(one.ordem_id) < String(other.ordem_id) ? -1 : 1));

const seeds = Array.from({ length: times(1, 30) }, (_, at) => at + 1);

it.each(seeds)(
  'reports, the view and restore agree with the model on the writes of seed %i',
  async (seed) => {
    const site = await openJavaOrders();
    onTestFinished(site.close);

    const orders = new Map(ids.map((id) => [id, openModel()]));
    const history: JsonMap[] = [];
    const all = (read: (order: ReturnType<typeof openModel>) => JsonMap | undefined): JsonMap[] =>
      [...orders.values()].flatMap((order) => read(order) ?? []);
    const expectTable = async () =>
      expect(await site.items()).toEqual(
        Object.fromEntries(all(({ model }) => model.item).map((item) => [item.id, item])),
      );

    const expectReports = async (withLive: boolean): Promise<void> => {
      const current = all((order) => (withLive ? order.latest() : order.archived()));
      const expectReport = async (
        kind: string,
        parameters: object,
        more: object,
        wanted: (order: JsonMap) => boolean,
      ) =>
        expect(
          byId(
            await site.report(
              kind,
              { ...parameters, details: 'true' },
              { withLive, unmasked: true, ...more },
            ),
          ),
        ).toMatchObject(byId(current.filter(wanted).map(rowOf)));

      await expectReport(
        'area-orders',
        { areaId: 'GIRO' },
        { areas: ['GIRO'], to: '2024-04-01T03:00:00Z' },
        (order) => order.area === 'GIRO' && String(order.createdAt) < '2024-04',
      );
      await expectReport(
        'requester-orders',
        { requesterId: '01234567000195' },
        {},
        (order) => rowOf(order).cliente_requisitante_id === '01234567000195',
      );
      await expectReport(
        'participant-orders',
        { participantId: '01234567113' },
        {},
        (order) => rowOf(order).cliente_participante_id?.includes('01234567113') === true,
      );
    };

    const rounds = fc.sample(fc.array(anyWrite, { minLength: 20, maxLength: 20 }), { seed, numRuns: 5 });
    for (const [round, writes] of rounds.entries()) {
      for (const write of writes) {
        const { model } = orders.get(ids[write.order] ?? '') ?? openModel();
        const item = itemOf(round === 0 ? { ...write, kind: 'full' } : write, history);

        // An update keeps the other attributes of an item that is still in the table.
        model.item = isWhole(item) || write.kind === 'replay' ? item : { ...model.item, ...item };
        history.push(model.item);
        await site.put(model.item);
      }
      await expectReports(true);

      // The last writes stay in the table, for the restore to meet.
      if (round === rounds.length - 1) {
        break;
      }
      await site.archive('run');
      for (const order of orders.values()) {
        order.run();
      }

      await expectTable();
      await expectReports(false);
      expect(
        await site.sql(
          `SELECT ordem_id, area_id, status_ordem, cliente_requisitante_id FROM (${currentArchivedOrders.sql}) ORDER BY 1`,
        ),
      ).toEqual(
        byId(all((order) => order.archived()).map(rowOf)).map((row) => [
          row.ordem_id,
          row.area_id,
          row.status_ordem,
          row.cliente_requisitante_id,
        ]),
      );
    }
    expect(
      [...orders.values()].some(({ model }) =>
        model.versions.some(({ written, whole }) => written !== whole),
      ),
    ).toBe(true);

    await site.archive('restore', ...ids.flatMap((id) => ['--order', id]));
    for (const order of orders.values()) {
      order.restore();
    }
    await expectTable();
    await expectReports(true);
  },
);
