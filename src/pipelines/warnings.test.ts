import { expect, it } from 'vitest';
import { noticeTexts } from '../shared/notice.ts';
import { pipelineKit } from './define.ts';
import { requestHash } from './definition/fingerprints.ts';
import type { PipelineInput } from './definition/input.ts';
import { loadPipelines } from './registry.ts';
import { pipelineWarnings } from './warnings.ts';

const { csvFile, definePipeline, pgCursorSource, pgLogicalSource } = pipelineKit;
const http = { kind: 'http', base: 'https://a.example', path: '/' } as const;
const table = { urlFrom: 'URL', table: 'sales' };
const states = [{ uf: 'SP' }, { uf: 'RJ' }];

const harmless = ['no request or column uses nome', 'lookback has no effect'];

/** Types are erased before a pipeline file runs, so it may have any option. */
const untyped = <Options>(options: Options, more: object): Options => ({ ...options, ...more });

it.each<[Partial<PipelineInput>, string[]]>([
  [{}, []],
  [{ source: csvFile({ pathFrom: 'F', delimiter: ';', headerLine: 2 }) }, []],
  [
    { source: csvFile(untyped({ pathFrom: 'F' }, { separator: ';', skipRows: 1 })) },
    ['mean delimiter?', 'mean headerLine?'],
  ],
  [
    { source: untyped(csvFile({ pathFrom: 'F' }), { pagination: { kind: 'none' } }) },
    ['source.pagination has no effect'],
  ],
  [
    {
      source: {
        ...csvFile({ pathFrom: 'F' }),
        options: { pathFrom: 'G' },
        forSilver() {
          return csvFile(this.options);
        },
      },
    },
    [],
  ],
  [
    { source: untyped(pgLogicalSource({ ...table, publication: 'p' }), { path: '/' }) },
    ['only to an HTTP source'],
  ],
  [
    { source: pgLogicalSource(untyped({ ...table, publication: 'p' }, { exlude: ['cpf'] })) },
    ['mean exclude?'],
  ],
  [
    { source: pgCursorSource(untyped({ ...table, cursor: 'id', overlap: '1' }, { pagerows: 1 })) },
    ['mean pageRows?'],
  ],
  [{ slices: states }, ['put {slice.uf} in the path']],
  [{ slices: states, source: { ...http, path: '/{slice.uf}' } }, []],
  [
    { slices: [{ uf: 'SP', nome: 'x' }], source: { ...http, body: { uf: '{slice.uf}' } } },
    ['no request or column uses nome'],
  ],
  [
    {
      source: { kind: 'stream', name: 'events' },
      windows: [{ every: 'day', from: '2024-01-01', lookback: 2 }],
    },
    ['lookback has no effect'],
  ],
  [
    {
      checks: [
        { kind: 'range', column: 'id' },
        { kind: 'row_count', min: 0 },
      ],
    },
    ['range of id cannot run'],
  ],
  [
    {
      silver: { columns: { id: { type: 'int' }, valor_brl: { type: 'int', from: 'valor' } }, key: ['id'] },
      checks: [
        { kind: 'range', column: 'valor', min: 0 },
        { kind: 'unique', columns: ['ID', 'valor_blr', 'canal'] },
      ],
    },
    ['reads valor, which is not in silver.columns; did you mean valor_brl?', 'reads valor_blr'],
  ],
])(
  'an option that may change the rows is refused, and any other gets a warning (case %#)',
  (fields, expected) => {
    const define = () =>
      definePipeline({
        name: 'p',
        about: 'x',
        source: http,
        windows: { full: true, every: 'day' },
        silver: { columns: { id: { type: 'int' } }, key: ['id'] },
        ...fields,
      });

    if (expected.every((text) => harmless.includes(text))) {
      expect(noticeTexts(pipelineWarnings(define()))).toEqual(
        expected.map((text) => expect.stringContaining(text)),
      );
    } else {
      for (const text of expected) expect(define).toThrow(text);
    }
  },
);

it('the built-in pipelines have no warning', async () => {
  const { listed } = await loadPipelines(undefined);

  expect(listed.flatMap(({ pipeline }) => pipelineWarnings(pipeline))).toEqual([]);
});

it('leaves the fields `options` and `warnings` of a custom source to its author', () => {
  const read = async () => ({ body: Buffer.from('[]'), address: 'files', next: null });
  const withOwnFields = (token: string) =>
    definePipeline({
      name: 'sales',
      about: 'sales',
      source: untyped({ kind: 'custom', name: 'files', read } as const, { options: { token }, warnings: 0 }),
      windows: { full: true, every: 'day' },
      silver: { columns: { id: { type: 'string' } }, key: ['id'] },
    });

  expect(pipelineWarnings(withOwnFields('a'))).toEqual([]);
  expect(requestHash(withOwnFields('a'), '')).toBe(requestHash(withOwnFields('b'), ''));
});
