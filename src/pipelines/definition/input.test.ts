import { expect, it } from 'vitest';
import { ruleReader } from '../../platform/columns/read.ts';
import { definePipeline, defineSqlModel } from '../define.ts';
import { silverRule } from './column-rules.ts';
import type { PipelineDeclaration } from './declaration.ts';
import { silverHash } from './fingerprints.ts';
import type { PipelineInput, PipelineShorthand } from './input.ts';

const source = { kind: 'http', base: { env: 'API', default: 'http://localhost' }, path: '/list' } as const;
const declaration: PipelineDeclaration = {
  name: 'contacts',
  about: 'contacts',
  source: { ...source, method: 'POST', body: '{"limit":10}' },
  windows: { full: true, every: 'day' },
  silver: { key: ['id'], columns: { id: { type: 'string' }, name: { type: 'string', from: 'Name' } } },
};

it('a declaration with a text body and single field names keeps its values and its hash', () => {
  const unchanged = { ...declaration, checked: true } as const;

  expect(definePipeline(declaration)).toStrictEqual(unchanged);
  expect(definePipeline(declaration).source).toBe(declaration.source);
  expect(silverHash(definePipeline(declaration))).toBe(silverHash(unchanged));
});

it('object bodies and lists of names move to their own fields, which a derived pipeline keeps', () => {
  const parent = { path: '/teams', slice: { team: 'id' } };

  const pipeline = definePipeline({
    ...declaration,
    source: { ...source, body: { team: '{slice.team}' }, parent: { ...parent, body: { limit: 5 } } },
    silver: { key: ['id'], columns: { id: { type: 'string', from: ['new', 'old'] } } },
  });

  expect(pipeline.source).toEqual({
    ...source,
    jsonBody: { team: '{slice.team}' },
    parent: { ...parent, jsonBody: { limit: 5 } },
  });
  expect(pipeline.silver.columns).toEqual({ id: { type: 'string', from: 'new', fallbackFrom: ['old'] } });
  expect(definePipeline(pipeline)).toEqual(pipeline);
});

it('the placeholders of an object body are validated', () => {
  expect(() =>
    definePipeline({ ...declaration, source: { ...source, body: { after: '{cusror}' } } }),
  ).toThrow('source.body: ');
});

it('the error for a date pattern with single letters names the rules that read such dates', () => {
  const born = { type: 'date', format: 'yyyy-M-d' } as const;
  const silver = { key: ['born'], columns: { born } };

  expect(() => definePipeline({ ...declaration, silver })).toThrow("rules: 'common'");
  expect(ruleReader(silverRule({ rules: 'common' }, { ...born, format: 'yyyy-MM-dd' }))('1996-5-30')).toBe(
    '1996-05-30',
  );
});

/** A program's helper. It compiles only while a `PipelineInput` has no shorthand. */
const fieldsOf = ({ source, gold = [] }: PipelineInput): string[] => [
  ...(source.kind === 'http' ? [source.base.default, source.auth?.url.default ?? 'no auth'] : []),
  ...gold.flatMap(({ incremental }) => (incremental ? [incremental.of] : [])),
];

it('a program reads the full fields of a definition that was written in shorthand', () => {
  const shorthand: PipelineShorthand = {
    name: 'taxas',
    about: 'rates',
    source: { kind: 'http', base: 'https://api.example', path: '/taxas' },
    windows: { full: true, every: 'day' },
    silver: { columns: { dia: { type: 'date' } }, key: ['dia'] },
    gold: [
      { name: 'dias', sql: 'SELECT dia FROM silver.taxas', key: ['dia'], incremental: { column: 'dia' } },
    ],
  };

  expect(fieldsOf(definePipeline(shorthand))).toEqual(['https://api.example', 'no auth', 'dia']);
});

it('pipelines share a source with a plain URL, and so its rate limit, until that source is changed', () => {
  const shared = { ...source, base: 'https://api.example', path: '/orders' };
  const define = () => definePipeline({ ...declaration, source: shared }).source;

  const orders = define();
  expect(define()).toBe(orders);

  shared.path = '/customers';
  expect([orders, define()]).toMatchObject([{ path: '/orders' }, { path: '/customers' }]);
});

it('each pipeline gets its own copy of a source with an object body', () => {
  const shared = { ...source, method: 'POST', body: { active: true } };
  const define = () => definePipeline({ ...declaration, source: shared }).source;

  expect(define()).not.toBe(define());
});

it('gold models in their full form stay the objects of the file, with their getters and later changes', () => {
  class Model {
    name = 'ids';
    key = ['id'];

    get sql() {
      return 'SELECT id FROM silver.contacts';
    }
  }
  const gold = [new Model()];

  expect(defineSqlModel(gold[0])).toBe(gold[0]);
  expect(definePipeline({ ...declaration, gold }).gold).toBe(gold);
});
