// @module-tag slow
import { describe, expect, it } from 'vitest';
import { type Schema, schemaBreaks } from './schema-breaks.ts';
import { parts, readSurfaceFile } from './surface.ts';

const text = { type: 'string' };
const object = (properties: Record<string, Schema>, required: string[] = []): Schema => ({
  type: 'object',
  properties,
  required,
});

describe('breaking changes in input schemas', () => {
  it.each<[string, Schema, Schema, string[]]>([
    ['a new optional field', object({ a: text }), object({ a: text, b: text }), []],
    ['a wider type', { type: 'integer' }, { type: ['number', 'null'] }, []],
    ['an enum that becomes text', { enum: ['a'] }, text, []],
    ['a new required field', object({}), object({ b: text }, ['b']), ['.b: became required']],
    ['a lost enum value', { enum: ['a', 'b'] }, { enum: ['a'] }, [': "b" was removed']],
    ['text that becomes an enum', text, { enum: ['a'] }, [': string was removed']],
    [
      'a new word in a list',
      { ...text, pattern: '^(a)(,(a))+$' },
      { ...text, pattern: '^(a|b)(,(a|b))+$' },
      [],
    ],
    [
      'a lost word in a list',
      { ...text, pattern: '^(a|b)(,(a|b))+$' },
      { ...text, pattern: '^(a)(,(a))+$' },
      [': pattern changed from ^(a|b)(,(a|b))+$ to ^(a)(,(a))+$'],
    ],
    ['a new limit', text, { ...text, maxLength: 9 }, [': maxLength changed from none to 9']],
  ])(
    'reports an input schema change as breaking only if it rejects input that was valid before: %s',
    (_, released, current, breaks) => {
      expect(schemaBreaks(released, current, 'input')).toEqual(breaks);
    },
  );
});

describe('breaking changes in output schemas', () => {
  it.each<[string, Schema, Schema, string[]]>([
    ['a new field', object({ a: text }), object({ a: text, b: text }, ['b']), []],
    ['a new enum value', { enum: ['a'] }, { enum: ['a', 'b'] }, []],
    ['a value that is never null any more', { type: ['string', 'null'] }, text, []],
    ['a lost field', object({ a: object({ b: text }) }), object({ a: object({}) }), ['.a.b: was removed']],
    ['a field that may be absent', object({ a: text }, ['a']), object({ a: text }), ['.a: became optional']],
    ['a value that may be null', text, { anyOf: [text, { type: 'null' }] }, [': can now be null']],
    [
      'a new required argument of a function',
      { type: 'function', parameters: object({}) },
      { type: 'function', parameters: object({ 0: text }, ['0']) },
      ['(…).0: became required'],
    ],
  ])(
    'reports an output schema change as breaking only if code written for the released schema could fail: %s',
    (_, released, current, breaks) => {
      expect(schemaBreaks(released, current, 'output')).toEqual(breaks);
    },
  );

  it('detects a removed field as a breaking change in a schema that refers to itself', () => {
    const tree = (properties: Record<string, Schema>): Schema => ({
      $ref: '#/$defs/Tree',
      $defs: { Tree: object({ ...properties, child: { $ref: '#/$defs/Tree' } }) },
    });
    expect(schemaBreaks(tree({ a: text }), tree({}), 'output')).toEqual(['.a: was removed']);
  });
});

describe('baseline comparison', () => {
  it.each([
    ['migrations.json', ['0001_orders.sql'], /^0001_orders.sql: was removed/],
    ['commands.json', ['lastro schema upgrade', 'flags', '--grant-to'], /--grant-to: was removed/],
    ['openapi.json', ['components', 'schemas', 'Order', 'properties', 'orderKey'], /orderKey: was removed/],
    [
      'json-output.json',
      ['commands', 'lastro schema upgrade', 'properties', 'applied'],
      /applied: was removed/,
    ],
    ['settings.json', ['LASTRO_PORT', 'default'], /^LASTRO_PORT: default changed/],
    ['lake-tables.json', ['gold.envelopes', 'area_id'], /^gold.envelopes area_id: was removed/],
    ['types.json', ['$defs', 'Silver', 'properties', 'key'], /key: was removed/],
  ])(
    'the compatibility check passes an unchanged public interface file %s, and reports a breaking change when its entry %j is removed',
    (file, path, expected) => {
      const part = parts.find((each) => each.file === file);
      const [released, copy] = [readSurfaceFile('released', file), readSurfaceFile('released', file)];
      expect(part.breaks(released, copy)).toEqual([]);
      delete path.slice(0, -1).reduce((node, key) => node[key], copy)[path.at(-1)];
      expect(part.breaks(released, copy)).toContainEqual(expect.stringMatching(expected));
    },
  );
});
