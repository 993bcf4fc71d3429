import { describe, expect, it } from 'vitest';
import { newCase } from '../../../test/quorum/case.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { decideNewCase } from '../new-case.ts';
import { decideBody } from './decision-responses.ts';

const valid = JSON.stringify(newCase());
const decision = decideNewCase(newCase());
/** A case with a duplicate `rules` key, which would be valid for a parser that keeps the last duplicate. */
const ambiguous = valid.replace('{', '{"rules":[],');

const answer = (body: string) => decideBody(Buffer.from(body));

describe('decideBody', () => {
  it('answers a request body that holds one quorum case with its decision in canonical JSON', () => {
    expect(answer(valid)).toEqual({ text: canonicalJson(decision) });
  });

  it.each([
    ['truncated JSON', valid.slice(0, -1), ''],
    ['null', 'null', ''],
    ['a case quoted as a string', JSON.stringify(valid), ''],
    ['a case with a repeated key', ambiguous, '/rules'],
    ['cases that are not a list', `{"cases":${valid}}`, '/cases'],
    ['two lists of cases', `{"cases":[],"cases":[${valid}]}`, '/cases'],
    ['another key beside the cases', `{"cases":[${valid}],"limit":1}`, '/limit'],
    ['1,001 cases', `{"cases":[${'{},'.repeat(1_000)}{}]}`, '/cases'],
  ])('refuses a malformed decision request body, and points to the mistake: %s', (_, body, pointer) => {
    expect(answer(body)).toMatchObject({ refused: [{ pointer }] });
  });

  it('refuses a body that is not UTF-8', () => {
    expect(decideBody(Buffer.from(valid.replace('credit', 'crédito'), 'latin1'))).toHaveProperty(
      'unreadable',
    );
  });

  it('refuses only the invalid cases of a batch, each in its position', () => {
    const response = answer(`{"cases":[${ambiguous},${valid},${JSON.stringify(valid)}]}`);
    expect('text' in response && JSON.parse(response.text).decisions).toMatchObject([
      { error: { violations: [{ pointer: '/rules' }] } },
      decision,
      { error: { violations: [{ pointer: '' }] } },
    ]);
  });

  it('refuses a whole batch if one case has so many duplicate keys that the parser stops reporting them for later cases', () => {
    expect(answer(`{"cases":[{${'"a":1,'.repeat(10_000)}"a":1},${ambiguous}]}`)).toHaveProperty(
      'refused.length',
      100,
    );
  });
});
