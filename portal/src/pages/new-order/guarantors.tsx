import type { OrderParty } from '../../../../src/client/openapi.ts';
import { plainDocument } from '../../format.ts';
import { AddButton, RemoveButton } from '../../parts/buttons.tsx';
import { fieldsOf, SelectField, SwitchField, TextField } from '../../parts/field.tsx';
import { nextId } from '../../parts/next-id.ts';
import {
  type CivilState,
  civilOf,
  type Guarantee,
  hasSpouseFields,
  isSpouseOptional,
  maritalWords,
} from './civil-form.ts';
import { type Fields, Part } from './fields.tsx';
import { guaranteeOf, guarantorDetailsOf, type PartyState } from './form.ts';
import { PartyField } from './party-field.tsx';

export const Guarantors = ({
  state,
  standards,
  change,
  parties,
}: Fields & {
  /** The parties that the simulation returned. */
  parties: readonly OrderParty[];
}) => {
  const { guarantors } = state;
  const { min, max } = standards?.guarantors ?? { min: 0, max: 0 };
  const described = guarantorDetailsOf(state, standards).map(({ document }) => document);
  const set = (changed: PartyState): void =>
    change({ guarantors: guarantors.map((one) => (one.id === changed.id ? changed : one)) });

  return (
    <Part title="Garantidores">
      {guarantors.map((party, index) => {
        const document = plainDocument(party.document);
        const simulated = parties.find((one) => one.document === document);
        return (
          <fieldset className="guarantor" key={party.id} aria-label={`Garantidor ${index + 1}`}>
            <div>
              <PartyField
                pointer={`/guarantors/${index}`}
                party={party}
                types={['person', 'company']}
                found={simulated?.name}
                known={parties[0]?.people}
                onChange={set}
              />
              {party.type === 'person' && (
                <CivilFields
                  civil={party.civil ?? civilOf()}
                  guarantee={guaranteeOf(state, standards, party)}
                  simulated={simulated}
                  pointer={`/guarantorDetails/${described.includes(document) ? described.indexOf(document) : `novo-${index}`}`}
                  onChange={(civil) => set({ ...party, civil })}
                />
              )}
            </div>
            <RemoveButton
              what={`garantidor ${index + 1}`}
              onClick={() => change({ guarantors: guarantors.filter(({ id }) => id !== party.id) })}
            />
          </fieldset>
        );
      })}
      <div id="campo-guarantors" tabIndex={-1}>
        <AddButton
          disabled={guarantors.length >= max}
          onClick={() =>
            change({ guarantors: [...guarantors, { id: nextId(guarantors), type: 'person', document: '' }] })
          }
        >
          Adicionar garantidor
        </AddButton>
        {min > guarantors.length && (
          <small>
            A área pede de {min} a {max}.
          </small>
        )}
      </div>
    </Part>
  );
};

const adviceOf = (simulated: OrderParty | undefined): string => {
  if (simulated?.failureReason === 'person_unknown')
    return 'Esta pessoa não consta do cadastro. Informe os dados dela; outra pessoa os confirma na revisão desta ordem.';
  if (simulated?.verdict === 'quorum') return 'O cadastro já tem o que é preciso sobre esta pessoa.';
  return 'Preencha o que falta no cadastro; outra pessoa confirma na revisão desta ordem. O que já consta dele prevalece.';
};

const CivilFields = ({
  civil,
  guarantee,
  simulated,
  pointer,
  onChange,
}: {
  civil: CivilState;
  guarantee: Guarantee;
  simulated: OrderParty | undefined;
  pointer: string;
  onChange: (civil: CivilState) => void;
}) => {
  const field = fieldsOf(civil, (part) => onChange({ ...civil, ...part }), pointer);
  const isOptional = isSpouseOptional(civil, guarantee);

  return (
    <>
      <p className="soft">{adviceOf(simulated)}</p>
      <div className="columns">
        <TextField label="Nome completo" {...field('name')} maxLength={200} />
        <TextField label="Data de nascimento" type="date" {...field('birthDate')} />
        <TextField label="E-mail" type="email" {...field('email')} />
        <SelectField
          label="Estado civil"
          {...field('maritalStatus')}
          empty="O do cadastro"
          options={Object.entries(maritalWords).map(([value, name]) => ({ value, name }))}
        />
      </div>
      {isOptional && (
        <SwitchField
          label="Pedir também a assinatura do cônjuge"
          hint={`${guarantee === 'aval' ? 'No aval de uma cédula de crédito' : 'Na separação convencional de bens'}, a lei não a exige.`}
          checked={civil.spouseSigns}
          onChange={(spouseSigns) => onChange({ ...civil, spouseSigns })}
        />
      )}
      {hasSpouseFields(civil, guarantee) && (
        <>
          <p className="soft">
            {!isOptional && 'Na fiança e na garantia de imóvel, a lei exige a assinatura do cônjuge. '}
            Informe quem é, se não constar do cadastro.
          </p>
          <div className="columns">
            <TextField
              label="CPF do cônjuge"
              {...field('spouseDocument')}
              pointer={`${pointer}/spouse/document`}
            />
            <TextField label="Nome do cônjuge" {...field('spouseName')} pointer={`${pointer}/spouse/name`} />
            <TextField
              label="E-mail do cônjuge"
              type="email"
              {...field('spouseEmail')}
              pointer={`${pointer}/spouse/email`}
            />
          </div>
        </>
      )}
    </>
  );
};
