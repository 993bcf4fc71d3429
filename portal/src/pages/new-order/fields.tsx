import { SegmentedControl } from '@mantine/core';
import type { ReactNode } from 'react';
import type { AreaStandards, Company, OrderParty } from '../../../../src/client/openapi.ts';
import { amount, centsOf, instantAfterVerb, money, plainDocument } from '../../format.ts';
import type { useAreas } from '../../parts/areas.ts';
import { AddButton, RemoveButton } from '../../parts/buttons.tsx';
import { type fieldsOf, MoneyField, SegmentField, SelectField, TextField } from '../../parts/field.tsx';
import { useNames } from '../../parts/names.ts';
import { nextId } from '../../parts/next-id.ts';
import type { NewOrderState, PartyState } from './form.ts';
import './new-order.css';

type Fields = {
  state: NewOrderState;
  /** The parameters of the order's bank department (area), or undefined while they load. */
  standards: AreaStandards | undefined;
  change: (part: Partial<NewOrderState>) => void;
  field: ReturnType<typeof fieldsOf<NewOrderState>>;
};

/** A form section, with its title on the left and its fields on the right. */
export const Part = ({ title, children }: { title: string; children: ReactNode }) => (
  <fieldset className="part">
    <legend>{title}</legend>
    <div>{children}</div>
  </fieldset>
);

const options = (named: readonly { key: string; name: string }[] | undefined) =>
  (named ?? []).map(({ key, name }) => ({ value: key, name }));

export const AreaField = ({
  state,
  standards,
  change,
  areas,
}: Fields & { areas: ReturnType<typeof useAreas> }) => (
  <SelectField
    label="Área"
    pointer="/areaId"
    value={state.areaId}
    onChange={(areaId) => change({ areaId, platform: '', signatureMethod: '', power: '' })}
    // Use the name from the selected department's (area's) parameters, because the list of areas may have
    // been fetched before the server knew that name.
    options={areas.choices.map((one) =>
      one.value === standards?.areaId ? { ...one, name: standards.name } : one,
    )}
    empty={state.areaId ? undefined : areas.isLoading ? 'Carregando áreas' : 'Escolha a área'}
  />
);

const partyTypes = { company: 'Empresa', person: 'Pessoa' } as const;

/** The CNPJ or CPF field of a requester or guarantor. */
const PartyField = ({
  pointer,
  party,
  types,
  found,
  hint,
  onChange,
}: {
  pointer: string;
  party: PartyState;
  types: readonly PartyState['type'][];
  found?: string | null | undefined;
  hint?: ReactNode;
  onChange: (party: PartyState) => void;
}) => (
  <div className="party">
    {types.length > 1 && (
      <SegmentedControl
        aria-label="Tipo"
        value={party.type}
        onChange={(type) => onChange({ ...party, type: type === 'person' ? 'person' : 'company' })}
        data={types.map((type) => ({ value: type, label: partyTypes[type] }))}
      />
    )}
    <TextField
      label={party.type === 'company' ? 'CNPJ' : 'CPF'}
      pointer={`${pointer}/document`}
      required
      maxLength={24}
      className="document"
      value={party.document}
      onChange={(text) => onChange({ ...party, document: text })}
      hint={hint}
      found={found}
    />
  </div>
);

export const CompanyFields = ({
  state,
  standards,
  change,
  company,
}: Fields & { company: Company | undefined }) => {
  const nameOf = useNames();
  const last = company?.last;
  return (
    <Part title={state.requester.type === 'company' ? 'Empresa' : 'Cliente'}>
      <PartyField
        pointer="/requester"
        party={state.requester}
        types={standards?.requesterTypes ?? ['company']}
        found={company?.name}
        hint={
          last
            ? `Última ordem ${instantAfterVerb(last.createdAt)}, para ${nameOf(last.power).toLowerCase()}.`
            : state.requester.document === '' && 'Sem o CNPJ, busque a empresa pelo nome no alto da página.'
        }
        onChange={(requester) => change({ requester })}
      />
    </Part>
  );
};

export const PowerField = ({ state, standards, field }: Fields) => (
  <SelectField
    label="O que será assinado"
    {...field('power')}
    required
    options={options(standards?.powers)}
    empty={state.power ? undefined : 'Escolha'}
  />
);

/** Returns a hint that shows how an unformatted amount is read: `125000` means reais, not cents. */
const readAmount = (text: string): string | undefined => {
  const cents = centsOf(text);
  return cents === null || amount(cents) === text.trim() ? undefined : money(cents);
};

export const ActFields = (fields: Fields) => (
  <Part title="Ato">
    <div className="columns">
      <PowerField {...fields} />
      <MoneyField
        label="Valor"
        {...fields.field('amount')}
        pointer="/amountCents"
        required={fields.standards?.amount.required ?? true}
        hint={readAmount(fields.state.amount)}
      />
      <TextField label="Contrato" {...fields.field('contractId')} required={false} maxLength={64} />
    </div>
  </Part>
);

export const SignatureFields = ({ standards, field }: Fields) => (
  <div className="segments-row">
    <SegmentField label="Plataforma" {...field('platform')} options={options(standards?.platforms)} />
    <SegmentField label="Meio" {...field('signatureMethod')} options={options(standards?.signatureMethods)} />
  </div>
);

export const Guarantors = ({
  state: { guarantors },
  standards,
  change,
  parties,
}: Fields & {
  /** The parties that the simulation returned, used to show their names. */
  parties: readonly OrderParty[];
}) => {
  const { min, max } = standards?.guarantors ?? { min: 0, max: 0 };
  const set = (changed: PartyState): void =>
    change({ guarantors: guarantors.map((one) => (one.id === changed.id ? changed : one)) });
  return (
    <Part title="Garantidores">
      {guarantors.map((party, index) => (
        <fieldset className="guarantor" key={party.id} aria-label={`Garantidor ${index + 1}`}>
          <PartyField
            pointer={`/guarantors/${index}`}
            party={party}
            types={['company', 'person']}
            found={parties.find(({ document }) => document === plainDocument(party.document))?.name}
            onChange={set}
          />
          <RemoveButton
            what={`garantidor ${index + 1}`}
            onClick={() => change({ guarantors: guarantors.filter(({ id }) => id !== party.id) })}
          />
        </fieldset>
      ))}
      <div id="campo-guarantors" tabIndex={-1}>
        <AddButton
          disabled={guarantors.length >= max}
          onClick={() =>
            change({ guarantors: [...guarantors, { id: nextId(guarantors), type: 'company', document: '' }] })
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

/** Rarely needed fields, collapsed unless one of them has a value. */
export const MoreFields = ({ state, standards, field }: Fields) => (
  <Part title="Mais opções">
    <details className="fold plain" open={state.requestedBy !== '' || state.callbackUrl !== ''}>
      <summary>{standards?.callbackAllowed ? 'Quem pediu e endereço de retorno' : 'Quem pediu'}</summary>
      <div className="columns">
        <TextField
          label="CPF de quem pede"
          {...field('requestedBy')}
          hint="Para regras que não deixam quem pede assinar"
          required={false}
        />
        {standards?.callbackAllowed && (
          <TextField
            label="Endereço de retorno"
            {...field('callbackUrl')}
            type="url"
            hint="Recebe o resultado assim que a ordem é decidida; começa com https://"
            required={false}
          />
        )}
      </div>
    </details>
  </Part>
);
