// @module-tag slow
// @module-tag extended
// Whatever a lender's columns are called, and however late its files are, a model's labels are right or the command stops.
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { csvOf } from '../../test/models/applicants.ts';
import { type Applicant, dayOf, lenderApplicants } from '../../test/models/lender.ts';
import { openModelDesk } from '../../test/models/model-desk.ts';
import { times } from '../../test/services/runner/times.ts';

let desk: Awaited<ReturnType<typeof openModelDesk>>;
beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
  await mkdir(join(desk.transforms, 'gold'));
});
afterAll(() => desk?.close());

const months = 3;
const asOf = '2025-01-20';

/** The ways in which a table shows a refusal, each with the option that a modeller answers with. */
const layouts = [
  {
    columns: (isGranted) => ({ decisao: isGranted ? 'APROVADA' : 'RECUSADA' }),
    answer: ['--refused', 'decisao=RECUSADA'],
  },
  { columns: (isGranted) => ({ st: isGranted ? 1 : 7 }), answer: ['--refused', 'st=7'] },
  { columns: (isGranted) => ({ aprovado: isGranted }), answer: ['--refused', 'aprovado=false'] },
  {
    columns: (isGranted, { id }) => ({ parecer: isGranted ? null : `motivo ${id}` }),
    answer: ['--refused', 'parecer'],
  },
  {
    columns: (isGranted, { nota }) => ({ taxa: isGranted ? nota % 7 : null }),
    answer: ['--refused', 'taxa='],
  },
  { columns: (isGranted) => ({ aprovada: isGranted }), answer: [] },
  {
    columns: (_, { signedOn }) => ({ dt_efetiv: signedOn }),
    answer: ['--contract-date', 'dt_efetiv'],
    hasContractDate: true,
  },
  { columns: (_, { signedOn }) => ({ data_contrato: signedOn }), answer: [], hasContractDate: true },
];

const scenario = fc.record({
  seed: fc.nat(1_000),
  refusedBelow: fc.constantFrom(0, 450, 520),
  target: fc.constantFrom('data_inadimplencia', 'dt_default', 'primeiro_atraso'),
  /** The day of the servicing file. */
  filedOn: fc.constantFrom(asOf, dayOf(11, 20), dayOf(8, 10)),
  source: fc.constantFrom('loaded', 'stale', 'failing'),
});

const plusMonths = (day: string): string => {
  const [year, month, date] = day.split('-').map(Number);
  const lastDate = new Date(Date.UTC(year, month + months, 0)).getUTCDate();
  return new Date(Date.UTC(year, month - 1 + months, Math.min(date, lastDate))).toISOString().slice(0, 10);
};

/** The labels by the manual: a loan has one only if its window ended by the day of the newest known default. */
const referenceLabels = (book: readonly Applicant[], filedOn: string, hasContractDate = false) => {
  const known = book.flatMap(({ defaultsOn }) => (defaultsOn && defaultsOn <= filedOn ? defaultsOn : []));
  const knownUntil = known.sort().at(-1);

  return Object.fromEntries(
    book.flatMap(({ id, appliedOn, signedOn, defaultsOn }) => {
      const end = signedOn && plusMonths(hasContractDate ? signedOn : appliedOn);
      return end && end <= knownUntil ? [[id, defaultsOn !== null && defaultsOn <= end]] : [];
    }),
  );
};

const trainedLabels = async (name: string) => {
  const file = join(desk.home, `${name}.parquet`);
  await desk.model('export', name, '--out', file);
  const rows = await desk.sql(
    `SELECT proposta_id, inadimplente FROM '${file}' WHERE inadimplente IS NOT NULL`,
  );
  return Object.fromEntries(rows.map((row) => [row.proposta_id, row.inadimplente]));
};

let round = 0;

const holds = async (layout: (typeof layouts)[number], { seed, refusedBelow, target, filedOn, source }) => {
  const name = `m${round++}`;
  const book = lenderApplicants({ seed, months: 12, perMonth: 500, refusedBelow });
  const load = (until: string) => {
    const rows = book.map((each) => ({
      proposta_id: each.id,
      data_proposta: each.appliedOn,
      nota: each.nota,
      ...layout.columns(each.signedOn !== null, each),
      [target]: each.defaultsOn && each.defaultsOn <= until ? each.defaultsOn : null,
    }));
    return desk.load(`c.${name}`, csvOf(rows), '--replace');
  };

  const table = `${source === 'loaded' ? 'c' : 'gold'}.${name}`;
  const file = join(desk.transforms, 'gold', `${name}.sql`);
  await load(source === 'loaded' ? filedOn : dayOf(7, 1));
  if (source !== 'loaded') {
    await writeFile(file, `SELECT * FROM c.${name}`);
    await desk.transform('run', table);
    await load(filedOn);
  }

  const propose = (...more: string[]) =>
    desk.text('new', name, '--from', table, '--target', target, '--months', String(months), ...more);
  await propose().catch((error) => {
    expect(refusedBelow, error.message).toBeGreaterThan(0);
    expect(error.message).toContain(`add ${layout.answer.join(' ')};`);
    return propose(...layout.answer);
  });

  if (source === 'failing') {
    await writeFile(file, `SELECT * FROM c.${name}\n\n-- test: no row\nSELECT * FROM result`);
    await expect(desk.model('train', name, '--as-of', asOf)).rejects.toThrow(`${table} is out of date`);
    await writeFile(file, `SELECT * FROM c.${name}`);
  }
  const { evaluation } = await desk.model('train', name, '--as-of', asOf);

  // Without refusals, nothing shows that an unknown date column is the contract's.
  const expected = referenceLabels(
    book,
    filedOn,
    layout.hasContractDate && (refusedBelow > 0 || layout.answer.length === 0),
  );
  expect(await trainedLabels(name)).toEqual(expected);
  expect(evaluation).toMatchObject({
    people: Object.keys(expected).length,
    bad: Object.values(expected).filter(Boolean).length,
  });
  await rm(join(desk.folder, `${name}.ts`));
};

test.each(layouts.map((layout, at) => [Object.keys(layout.columns(true, {}))[0], layout, at] as const))(
  "with the column %s, the labels equal a reference's, or the command stops",
  (_, layout, at) =>
    fc.assert(
      fc.asyncProperty(scenario, (drawn) => holds(layout, drawn)),
      { numRuns: times(1, 12), seed: Number(process.env.LASTRO_TEST_SEED ?? 1) + at, endOnFailure: true },
    ),
);

const refusing = lenderApplicants({ seed: 4, months: 12, perMonth: 300, refusedBelow: 450 });

test('a target with several statuses is asked about, and the answer leaves refusals and open loans without an outcome', async () => {
  const statusOf = ({ signedOn, defaultsOn, month }: Applicant): string =>
    signedOn === null ? 'RECUSADA' : defaultsOn ? 'INADIMPLENTE' : month > 9 ? 'EM DIA' : 'QUITADO';
  await desk.load(
    'c.status',
    csvOf(refusing.map((each) => ({ id: each.id, nota: each.nota, situacao: statusOf(each) }))),
  );
  const propose = (...more: string[]) =>
    desk.text(
      'new',
      'status',
      '--from',
      'c.status',
      '--target',
      'situacao',
      '--bad',
      'inadimplente',
      ...more,
    );

  await expect(propose()).rejects.toThrow(
    'with --good VALUE, and each that means no loan with --refused situacao=VALUE',
  );
  await expect(propose('--good', 'quitado', '--refused', 'situacao=inadimplente')).rejects.toThrow(
    'must have been granted',
  );
  await propose('--good', 'quitado', '--refused', 'situacao=recusada');

  const { evaluation, objectionIds } = await desk.model('train', 'status');
  expect(evaluation.people).toBe(refusing.map(statusOf).filter((each) => /QUIT|INAD/.test(each)).length);
  expect(objectionIds).toEqual(['unexplored']);
});

test('the gate objects to a written definition that counts refusals as repaid loans', async () => {
  const rows = refusing.map(({ id, nota, signedOn, defaultsOn }) => ({
    id,
    nota,
    decisao: signedOn ? 'A' : 'R',
    mau: Number(defaultsOn !== null),
  }));
  await desk.load('c.escrito', csvOf(rows));
  const variable = (kind: string) => ({ kind, reason: 'Dado', source: 'proposta' });
  await desk.define({
    name: 'escrito',
    about: 'x',
    area: 'CRD01',
    months,
    applications:
      "SELECT id AS proposta_id, nota, decisao, decisao = 'A' AS aprovada, mau = 1 AS inadimplente FROM c.escrito",
    variables: { nota: variable('number'), decisao: variable('category') },
    approve: { maxProbability: 0.2 },
  });

  expect((await desk.model('train', 'escrito')).objectionIds).toEqual(
    expect.arrayContaining(['no-defaults:decisao', 'refused-as-repaid']),
  );
});

test('monitoring and batches refresh a stale source, and stop if it fails to build', async () => {
  const file = join(desk.transforms, 'gold', 'livro.sql');
  const load = (count: number) =>
    desk.load(
      'c.livro',
      csvOf(
        refusing.slice(0, count).map(({ id, appliedOn, signedOn, nota, defaultsOn }) => ({
          id,
          data_proposta: appliedOn,
          data_contrato: signedOn,
          nota,
          dia: defaultsOn,
        })),
      ),
      '--replace',
    );
  await load(3_000);
  await writeFile(
    file,
    "SELECT * FROM c.livro\n\n-- test: not the last\nSELECT * FROM result WHERE id = 'p3599'",
  );
  await desk.transform('run', 'gold.livro');
  await desk.text('new', 'livro', '--from', 'gold.livro', '--target', 'dia', '--months', '3');
  await desk.model('train', 'livro');
  await desk.model('promote', 'livro', '1', '--reason', 'x', '--despite-objections');
  const score = () => desk.model('score', 'livro', '--from', 'gold.livro', '--table', 'c.notas');

  await load(3_300);
  expect((await desk.model('monitor', 'livro')).report.figures).toHaveLength(11);
  await load(3_400);
  expect((await score()).rows).toBe(3_400);

  await load(3_600);
  await expect(desk.model('monitor', 'livro')).rejects.toThrow('gold.livro is out of date');
  await expect(score()).rejects.toThrow('gold.livro is out of date');
});
