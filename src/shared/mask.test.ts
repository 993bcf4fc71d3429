import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { anyText } from '../../test/services/builders/any-text.ts';
import { maskJsonText, maskText } from './mask.ts';

const digits = fc.constantFrom('52998224725', '11144477735', '12345678901');

/** Generates JSON values that contain personal data in every possible form. */
const personal = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    digits.map(Number),
    digits.map((text) => -Number(text)),
    digits.map((text) => Number(`${text}.5`)),
    fc.tuple(fc.string({ maxLength: 4 }), digits, fc.string({ maxLength: 4 })).map((parts) => parts.join('')),
    fc.constantFrom('ana@banco.example', 'a:52998224725,b', '\\52998224725"', '\n52998224725\n', 1e30),
    anyText({ maxLength: 10 }),
    fc.boolean(),
    fc.array(tie('value'), { maxLength: 4 }),
    fc.dictionary(fc.oneof(fc.string({ maxLength: 4 }), digits), tie('value'), { maxKeys: 3 }),
  ),
})).value;

/** A reference implementation of `maskJsonText` that works on the parsed value. */
const maskValue = (value: unknown): unknown => {
  if (typeof value === 'string') return maskText(value);
  if (typeof value === 'number') {
    const text = JSON.stringify(value);
    return maskText(text) === text ? value : maskText(text);
  }
  if (Array.isArray(value)) return value.map(maskValue);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [maskText(name), maskValue(inner)]));
};

describe('masking of personal data', () => {
  it('masks CPFs, e-mail addresses and phone numbers in their usual formats', () => {
    const text =
      '52998224725 529.982.247-25 maria.silva@example.com +55 11 98765-4321 +5511987654321 (11) 98765-4321 (11)3333-4444';
    expect(maskText(text)).toBe(
      '***.982.247-** ***.982.247-** m***@example.com ***4321 ***4321 ***4321 ***4444',
    );
  });

  it('masks CPFs and phone numbers in any common digit grouping', () => {
    const nine = fc.stringMatching(/^\d{9}$/);
    const gap = fc.constantFrom('', ' ', '.', '-', '\u00a0');
    const cpf = fc
      .tuple(nine, gap, fc.constantFrom('-', '/', ' '), fc.stringMatching(/^\d\d$/))
      .map(([digits, between, before, check]) =>
        // In real data, a CPF with a space before its check digits has spaces or dots between its digit
        // groups, so generate only those.
        [
          digits.match(/.{3}/g)?.join(before === ' ' && !' .'.includes(between || '-') ? ' ' : between),
          check,
        ].join(before),
      );
    const phone = fc
      .record({
        country: fc.constantFrom('', '55', '+55', '+55 ', '55 '),
        area: fc.constantFrom('11', '(11)', '(021)', '85'),
        after: fc.constantFrom(' ', '-', '', '  '),
        number: fc.constantFrom('98765', '3333'),
        between: fc.constantFrom('-', ' ', '.', ''),
      })
      // Ten or eleven bare digits cannot be distinguished from other numbers or from a CPF.
      .filter(
        ({ country, area, after, number, between }) =>
          country !== '' || area.startsWith('(') || (after !== '' && (between !== '' || number !== '3333')),
      )
      .map(({ country, area, after, number, between }) => `${country}${area}${after}${number}${between}4321`);
    const around = fc.constantFrom('', ' ', '"', ':', '\n', ' de ');
    fc.assert(
      fc.property(around, cpf, phone, around, (before, one, other, after) => {
        const masked = maskText(`${before}${one}, ${other}${after}`);
        const digits = one.replaceAll(/\D/g, '');
        expect(masked.replaceAll(/\D/g, '')).toBe(`${digits.slice(3, 9)}4321`);
      }),
      { numRuns: 1_000 },
    );
    expect(maskText('529982247-25 5511987654321 11 98765-4321')).toBe('***.982.247-** ***4321 ***4321');
  });

  it('leaves dates, IP addresses, CNPJs and other similar numbers unmasked', () => {
    for (const text of [
      '2026-12-17 19:05:12 2026-12-17T19:05:12.123456-03:00 17/12/2026 1905',
      '192.168.100.25 12.345.678/0001-95 12345678000195 12ABC34501DE35 01310-100',
      '123.45678901 -23.55052000 10.12345678 R$ 123.456.789,01 1734463589000 1133334444',
      'part-01-20261217.json 3f2a91bc-1234-4678-9012-345678901234',
    ])
      expect(maskText(text)).toBe(text);
  });

  it('masks any value in a field that is named like a phone', () => {
    const json =
      '{"telefone":"3333 4444","celularRecado": "x","phone":"(11","fone_a":"1","ramal":"3333 4444"}';
    expect(maskJsonText(json)).toBe(
      '{"telefone":"***4444","celularRecado": "***","phone":"***11","fone_a":"1","ramal":"3333 4444"}',
    );
  });

  it('masks an e-mail address that directly follows another', () => {
    expect(maskText('ana@b.cd+bia@e.fg,@x.y @ a@b')).toBe('a***@b.cd+***@e.fg,@x.y @ a@b');
  });

  it('masking runs in linear time on long input, such as a Base64url file', () => {
    const file = `${'aA0-_'.repeat(400_000)} maria@example.com`;
    expect(maskText(file)).toBe(`${'aA0-_'.repeat(400_000)} m***@example.com`);
    // A regular expression that rescanned the input from each character would take 2 * 10^12 steps, and the
    // test would never finish.
    for (const part of ['1', '529 ', '11 98765-', '+55', '(11) ', '"telefone', '"telefone":"1'])
      expect(maskJsonText(part.repeat(200_000)).length).toBeGreaterThan(0);
  });

  it('masks personal data that follows an escape sequence in JSON', () => {
    const value = { error: 'linha 1\n52998224725\tmaria@example.com\r\n(11) 98765-4321 \\n"52998224725"' };
    const masked = maskJsonText(JSON.stringify(value));
    expect(JSON.parse(masked)).toEqual({
      error: 'linha 1\n***.982.247-**\tm***@example.com\r\n***4321 \\n"***.982.247-**"',
    });
  });

  it('masking JSON text keeps it valid when a number is masked, and gives the same result as masking each value separately', () => {
    expect(maskJsonText('{"cpf":52998224725,"a":[-52998224725,1.5]}')).toBe(
      '{"cpf":"***.982.247-**","a":["-***.982.247-**",1.5]}',
    );
    fc.assert(
      fc.property(personal, fc.constantFrom(undefined, 2), (value, space) => {
        const masked = maskJsonText(JSON.stringify(value, null, space));
        expect(JSON.parse(masked)).toEqual(maskValue(JSON.parse(JSON.stringify(value))));
        expect(masked).not.toMatch(/(?<!\w)\d{11}(?!\w)|ana@banco/);
      }),
      { numRuns: 1_000 },
    );
  });

  it('leaves long JSON numbers unmasked', () => {
    const json =
      '{"n":12345678901234567890123456789012345678,"t":"a52998224725","e":1e12345678901,"d":[-55.0000000000,5511.99998888]}';
    expect(maskJsonText(json)).toBe(json);
  });

  it('leaves JSON without personal data unchanged', () => {
    fc.assert(
      fc.property(fc.json(), (json) => {
        const harmless = json.replaceAll(/\d{11,}/g, (digits) => digits.slice(0, 10)).replaceAll('@', '');
        expect(JSON.parse(maskJsonText(harmless))).toEqual(JSON.parse(harmless));
      }),
      { numRuns: 200 },
    );
  });
});
