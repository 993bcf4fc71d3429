import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { order } from '../../../test/archive/test-archive.ts';
import { anyText } from '../../../test/services/builders/any-text.ts';
import type { Item } from '../items/item.ts';
import { rowOf } from '../items/row-codec.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { withoutMentions } from './anonymise.ts';
import { identifiersOf, openFinder, parseIdentifier } from './pii-scan.ts';

const cpf = { kind: 'cpf', value: '12345678909' } as const;
const email = { kind: 'email', value: 'maria.silva@example.com.br' } as const;
const phone = { kind: 'phone', value: '11987654321' } as const;
const finder = openFinder([cpf, email, phone]);

const withNote = (note: string): Item => order('o1', { metadados: { M: { nota: { S: note } } } });
const rowWith = (item: Item): ArchivedRow => ({
  ...rowOf(item),
  hash_versao: '',
  arquivado_em: new Date(0),
});

describe('personal identifiers', () => {
  it.each([
    ['12345678909', cpf],
    ['123.456.789-09', cpf],
    [' Maria.Silva@example.com.br ', email],
    ['+55 (11) 98765-4321', phone],
    ['11 98765 4321', phone],
    ['12345678900', { kind: 'phone', value: '12345678900' }],
    ['123', null],
    ['maria', null],
    ['ord_12345678909', null],
  ])(
    'parses %j as a CPF, e-mail address or phone number, or rejects it if it is none of these',
    (text, expected) => {
      expect(parseIdentifier(text)).toEqual(expected);
    },
  );

  it("collects a person's CPF, e-mail and phone from their own participant entry only, and a phone only if the attribute's name suggests one", () => {
    const entry = (id: string, more: Item) => ({ M: { cliente_participante_id: { S: id }, ...more } });
    const item = order('o1', {
      participantes: {
        L: [
          entry('maria', {
            metadados: {
              M: {
                cpf: { S: '123.456.789-09' },
                contato: { L: [{ S: email.value }] },
                protocolo: { S: '1198765432' },
              },
            },
          }),
          entry('joana', {
            metadados: { M: { email: { S: 'joana@example.com' }, fone: { S: '(21) 98765-4321' } } },
          }),
        ],
      },
    });
    expect(identifiersOf(item, 'maria')).toEqual([cpf, email]);
    expect(identifiersOf(item, 'joana').map(({ kind }) => kind)).toEqual(['email', 'phone']);
    expect(identifiersOf(item, 'outra')).toEqual([]);
  });
});

describe('mentions of a person', () => {
  it.each([
    'CPF 123.456.789-09.',
    'cpf:12345678909',
    '123456789-09',
    'falar com Maria.Silva@Example.com.br.',
    'linha\nmaria.silva@example.com.br',
    'tel (11) 98765-4321',
    '+55 11 98765-4321',
    '5511987654321',
  ])("finds and replaces the person's identifier in the text %j", (note) => {
    const item = withNote(note);
    expect(finder.mayMention(rowWith(item))).toBe(true);
    expect(finder.find(item)).toMatchObject([{ where: 'metadados.nota', isNumber: false }]);
    expect(finder.find(withoutMentions(item, finder))).toEqual([]);
  });

  it.each([
    '9123456789091',
    'ana.maria.silva@example.com.brasil',
    'xmaria.silva@example.com.br',
    '119876543210',
  ])("the scan for a person's identifiers does not match %j, which belongs to someone else", (note) => {
    expect(finder.find(withNote(note))).toEqual([]);
    expect(withoutMentions(withNote(note), finder)).toEqual(withNote(note));
  });

  it("finds a person's identifiers in attribute names, lists, sets and numbers, replaces all but the numbers, and masks them in reported paths", () => {
    const item = order('o1', {
      etiquetas: { SS: ['a', email.value] },
      lista: { L: [{ M: { texto: { S: phone.value } } }] },
      valor: { N: cpf.value },
      [cpf.value]: { BOOL: true },
    });
    const found = finder.find(item).sort((one, other) => (one.where < other.where ? -1 : 1));
    expect(found).toEqual([
      { where: '*', kind: 'cpf', isNumber: false },
      { where: 'etiquetas', kind: 'email', isNumber: false },
      { where: 'lista.0.texto', kind: 'phone', isNumber: false },
      { where: 'valor', kind: 'cpf', isNumber: true },
    ]);
    expect(finder.find(withoutMentions(item, finder))).toEqual([
      { where: 'valor', kind: 'cpf', isNumber: true },
    ]);
  });

  it("the quick pre-check for a person's identifiers never skips a row in which the full scan finds one", () => {
    const around = anyText({ maxLength: 8 });
    const written = fc.constantFrom('12345678909', '123.456.789-09', email.value, '(11) 98765-4321');
    let found = 0;

    fc.assert(
      fc.property(around, written, around, (before, text, after) => {
        const item = withNote(`${before}${text}${after}`);
        if (finder.find(item).length === 0) return;

        found++;
        expect(finder.mayMention(rowWith(item))).toBe(true);
      }),
    );
    expect(found).toBeGreaterThan(50);
  });
});
