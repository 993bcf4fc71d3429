import type { MandateCompany } from '../../../../../src/client/openapi.ts';
import { SelectField } from '../../../parts/field.tsx';
import { isSame } from '../editor/rows.ts';

export const changeKindPointer = '/isCorrection';

const hints: Readonly<Record<string, string>> = {
  correction:
    'Vale desde a data do documento, também nas declarações de dias passados. Ordens assinadas são conferidas de novo.',
  fact: 'Vale daqui em diante, ou desde a data do novo documento. O passado fica como está.',
};

const powersOf = (record: MandateCompany): MandateCompany => ({
  ...record,
  confirmedReadings: undefined,
  people: record.people?.map(({ email: _email, phone: _phone, ...person }) => person),
});

/** Whether an edit could change who signed in the past. New contact details or a confirmation cannot. */
export const needsKind = (stored: MandateCompany, edited: MandateCompany): boolean =>
  !isSame(powersOf(stored), powersOf(edited));

/** Asks whether an edit of a stored record corrects it, which changes the past, or records something new. */
export const ChangeKind = ({ value, onChange }: { value: string; onChange: (value: string) => void }) => (
  <SelectField
    label="É um erro de digitação, ou um fato novo?"
    pointer={changeKindPointer}
    required
    empty="Escolha"
    options={[
      { value: 'correction', name: 'Erro de digitação: o documento sempre disse outra coisa' },
      { value: 'fact', name: 'Fato novo: há um novo documento, ou algo mudou' },
    ]}
    hint={hints[value]}
    value={value}
    onChange={onChange}
  />
);
