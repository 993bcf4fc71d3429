import fc from 'fast-check';
import { expect, it } from 'vitest';
import { anyOrder } from '../../../test/archive/items.ts';
import { order } from '../../../test/archive/test-archive.ts';
import type { AttributeValue, Item } from '../items/item.ts';
import { InvalidItemError, itemOf, rowOf } from '../items/row-codec.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { anonymous } from './anonymise.ts';
import { roleOf } from './find-subject.ts';
import { openFinder } from './pii-scan.ts';

const person = '4711';
const role = (item: Item) => roleOf(rowOf(item) as ArchivedRow, { clientId: person });
const entry = (id: AttributeValue): AttributeValue => ({
  M: { cliente_participante_id: id, papel: { S: 'avalista' } },
});

const forms: Record<string, AttributeValue> = {
  'a number in an entry': { L: [entry({ S: 'outra' }), entry({ N: person })] },
  'a set of texts': { SS: ['outra', person] },
  'a set of numbers': { NS: ['12', person] },
  'a list of texts': { L: [{ S: 'outra' }, { S: person }] },
  'a list of numbers': { L: [{ N: person }] },
  'entries by role': { M: { titular: entry({ S: 'outra' }), avalista: entry({ N: person }) } },
  'one entry': entry({ S: person }),
  'a set in an entry': { L: [entry({ SS: ['outra', person] })] },
};

it.each(Object.entries(forms))(
  "finds and anonymises a person among an order's participants, whatever DynamoDB type holds the participants: %s",
  (_, participantes) => {
    const item = order('o1', { participantes });
    expect(role(item)).toBe('participant');
    expect(itemOf(rowOf(item))).toEqual(item);
    expect(role(anonymous(item, person, openFinder([])))).toBeNull();
  },
);

it.each([{ N: '88' }, { SS: ['88'] }, { NS: ['88'] }])(
  "fills the archive's contract id column when DynamoDB stores the id as a number or a one-element set: %j",
  (contrato_id) => {
    const item = order('o1', { contrato_id });
    expect(rowOf(item).contrato_id).toBe('88');
    expect(itemOf(rowOf(item))).toEqual(item);
  },
);

it('an erased person is no longer found in any anonymised order', () => {
  fc.assert(
    fc.property(
      anyOrder,
      fc.constantFrom(...Object.values(forms)),
      fc.boolean(),
      (each, participantes, both) => {
        const item: Item = {
          ...each,
          participantes:
            both && each.participantes ? { L: [each.participantes, participantes] } : participantes,
        };
        try {
          expect(role(item)).not.toBeNull();
        } catch (error) {
          if (error instanceof InvalidItemError) return;
          throw error;
        }
        expect(role(anonymous(item, person, openFinder([])))).toBeNull();
      },
    ),
    { numRuns: 300 },
  );
});
