import { describe, expect, it } from 'vitest';
import type { MandateCompany } from '../../src/client/openapi.ts';
import type { Company } from '../../src/mandates/model/schema.ts';
import { withCorrections } from '../../src/mandates/store/corrections.ts';
import { companyAsKnown } from '../../src/mandates/store/known-at.ts';
import { statesOf } from '../../src/mandates/view/ends.ts';
import { formOf, recordOf, withRow } from '../src/pages/companies/editor/company-form.ts';
import { withMovedDates } from '../src/pages/companies/editor/moved-dates.ts';
import { type Row, rowsIn, withValue } from '../src/pages/companies/editor/rows.ts';
import { withBoard } from '../src/pages/companies/proposal/board.ts';

const officer = (name: string, cpf: string, instrument: string) => ({
  name,
  cpf,
  role: 'diretor',
  instrument,
});
const founded = {
  cnpj: '11222333000181',
  name: 'Alfa',
  instruments: [{ id: 'old', kind: 'contrato_social' as const, issued: '2020-01-10' }],
  people: [officer('José', '52998224725', 'old'), officer('Maria', '11144477735', 'old')],
  rules: [{ power: '*', signers: [{ diretor: 1 }], instrument: 'old' }],
};

const amended = (issued: string, from = ''): MandateCompany =>
  withBoard(
    {
      ...founded,
      instruments: [...founded.instruments, { id: 'new', kind: 'contrato_social', issued }],
      people: [...founded.people, officer('Paulo', '12345678909', 'new')],
    } as MandateCompany,
    {
      kind: 'alteracao',
      officers: [
        { index: 0, outcome: 'leaves' },
        { index: 1, outcome: 'reelected' },
      ],
      rules: [{ index: 0, ends: true }],
      from,
      until: '',
      afterTerm: '',
      openedAt: '2026-12-01T15:00:00.000Z',
    },
  );

const typed = (form: Row, list: string, index: number, name: string, value: string): Row => {
  const row = rowsIn(form.values, list)[index] as Row;
  return withMovedDates(withRow(form, list, row.id, withValue(row, name, value)), () => true).company;
};
const dated = (form: Row, day: string): Row => typed(form, 'instruments', 1, 'issued', day);
const corrected = (record: MandateCompany, ...days: string[]): MandateCompany =>
  recordOf(days.reduce(dated, formOf(record)));

describe('correcting the date of an amendment', () => {
  const wrong = amended('2026-03-08');

  it.each(['2026-08-03', '2026-02-01', '2026-03-08'])('gives the record of one entered with %s', (day) => {
    expect(corrected(wrong, '', '2026-05-05', '03/0', day)).toEqual(amended(day));
  });

  it('leaves the earlier officers in office until the right day', () => {
    const [base, ...later] = withCorrections([
      { content: founded as Company },
      { content: wrong as Company },
      { content: corrected(wrong, '2026-08-03') as Company, isCorrection: true },
    ]);
    const known = companyAsKnown(base as Company, later);
    const states = statesOf(known, new Date('2026-06-01T15:00:00Z'));

    const inOffice = known.people?.filter((_, index) => states.people[index]?.state === 'in_force');
    expect(inOffice?.map(({ name }) => name)).toEqual(['José', 'Maria']);
    expect(states.rules[0]?.state).toBe('in_force');
  });

  it('keeps a start that the paper states', () => {
    expect(corrected(amended('2026-03-08', '2026-09-01'), '2026-08-03')).toEqual(
      amended('2026-08-03', '2026-09-01'),
    );
  });

  it('keeps a date that the clerk types', () => {
    const form = typed(dated(formOf(wrong), '2026-08-03'), 'people', 2, 'from', '2026-10-01');

    expect(recordOf(form).people?.[2]?.from).toBe('2026-10-01');
  });

  it('keeps the ends that another paper of the same day may have set', () => {
    const instruments = [
      ...(wrong.instruments ?? []),
      { id: 'ata', kind: 'ata' as const, issued: '2026-03-08' },
    ];

    expect(corrected({ ...wrong, instruments }, '2026-08-03').people?.[0]).toEqual(wrong.people?.[0]);
  });

  it('moves the dates back if the change becomes a new fact', () => {
    const { company } = withMovedDates(dated(formOf(wrong), '2026-08-03'), () => false);

    expect(recordOf(company).people).toEqual(wrong.people);
  });
});
