import { document, plainDocument } from '../../format.ts';
import { AddButton, RemoveButton } from '../../parts/buttons.tsx';
import { fieldsOf, SelectField, TextField } from '../../parts/field.tsx';
import { nextId } from '../../parts/next-id.ts';
import { ClauseFields, type Clauses } from './clause.tsx';
import { Part } from './fields.tsx';
import { companiesOf, type NewOrderState } from './form.ts';

/**
 * Fields for each company's representatives and signing clause. They are used if the bank department (area)
 * does not look up signing powers for the chosen act.
 */
export const DeclaredSigning = ({
  state,
  most,
  clauses,
  change,
}: {
  state: NewOrderState;
  most: number;
  clauses: Clauses;
  change: (part: Partial<NewOrderState>) => void;
}) => {
  const { representatives } = state;
  const companies = companiesOf(state);
  const set = (changed: (typeof representatives)[number]): void =>
    change({ representatives: representatives.map((one) => (one.id === changed.id ? changed : one)) });
  return (
    <Part title="Quem assina">
      <p className="soft">
        A área não consulta os poderes deste ato: diga quem representa cada empresa e como assinam.
      </p>
      {representatives.map((one, index) => {
        const field = fieldsOf(one, (part) => set({ ...one, ...part }), `/representatives/${index}`);
        return (
          <fieldset className="box" key={one.id} aria-label={`Representante ${index + 1}`}>
            <div className="columns">
              {companies.length > 1 && (
                <SelectField
                  label="Empresa"
                  {...field('party')}
                  value={plainDocument(one.party) || (companies[0] ?? '')}
                  options={companies.map((company) => ({ value: company, name: document(company) }))}
                />
              )}
              <TextField label="CPF" {...field('document')} required maxLength={20} />
              <TextField label="Nome" {...field('name')} required maxLength={200} />
              <TextField label="E-mail" {...field('email')} type="email" required={false} />
              <TextField label="Telefone" {...field('phone')} required={false} />
            </div>
            <RemoveButton
              what={`representante ${index + 1}`}
              onClick={() => change({ representatives: representatives.filter(({ id }) => id !== one.id) })}
            />
          </fieldset>
        );
      })}
      <div>
        <AddButton
          disabled={representatives.length >= most}
          onClick={() =>
            change({
              representatives: [
                ...representatives,
                { id: nextId(representatives), party: '', document: '', name: '', email: '', phone: '' },
              ],
            })
          }
        >
          Adicionar representante
        </AddButton>
      </div>
      <ClauseFields state={state} clauses={clauses} change={change} />
    </Part>
  );
};
