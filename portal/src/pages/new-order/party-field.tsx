import { SegmentedControl } from '@mantine/core';
import type { KeyboardEvent, ReactNode } from 'react';
import { document } from '../../format.ts';
import { fieldId, TextField } from '../../parts/field.tsx';
import { useFound } from '../../parts/found.ts';
import { isWhole, type PartyState } from './form.ts';

const partyTypes = { company: 'Empresa', person: 'Pessoa' } as const;

type Candidate = { document: string; name: string | null };

const plain = (text: string): string => text.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();

/** Returns the companies or people whose name matches what is typed in place of a CNPJ or CPF. */
const useCandidates = (party: PartyState, known: readonly Candidate[]) => {
  const isName = /\p{L}{2}/u.test(party.document) && !isWhole(party);
  const { companies, people, isOld } = useFound(isName ? party.document : '');
  if (!isName) return { candidates: [], isMissing: false, isOld };

  const words = plain(party.document).split(/\s+/);
  const near = known.filter(({ name }) => words.every((word) => plain(name ?? '').includes(word)));
  const all: Candidate[] =
    party.type === 'company'
      ? companies
      : [...near, ...people].filter((one) => /^\d{11}$/.test(one.document));
  const candidates = [...new Map(all.map((one) => [one.document, one])).values()].slice(0, 5);

  return { candidates, isMissing: candidates.length === 0 && !isOld, isOld };
};

/** The field of a requester or guarantor. It takes the CNPJ or CPF, or a name to choose by. */
export const PartyField = ({
  pointer,
  party,
  types,
  found,
  hint,
  known = [],
  onChange,
}: {
  pointer: string;
  party: PartyState;
  types: readonly PartyState['type'][];
  found?: string | null | undefined;
  hint?: ReactNode;
  /** People to offer besides those on record, such as the requester's representatives. */
  known?: readonly Candidate[];
  onChange: (party: PartyState) => void;
}) => {
  const { candidates, isMissing, isOld } = useCandidates(party, known);
  const kind = party.type === 'company' ? 'CNPJ' : 'CPF';

  const choose = (chosen: Candidate): void => {
    onChange({ ...party, document: party.type === 'company' ? document(chosen.document) : chosen.document });
    window.document.getElementById(fieldId(`${pointer}/document`))?.focus();
  };
  const chooseOnly = (event: KeyboardEvent): void => {
    const [first, second] = candidates;
    if (event.key !== 'Enter' || !first) return;
    event.preventDefault();
    if (!second && !isOld) choose(first);
  };

  return (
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
        label={`${kind} ou nome`}
        pointer={`${pointer}/document`}
        required
        maxLength={200}
        className="document"
        value={party.document}
        onChange={(text) => onChange({ ...party, document: text })}
        onKeyDown={chooseOnly}
        hint={isMissing ? `Nada encontrado com este nome. Informe o ${kind}.` : hint}
        found={found}
      />
      {candidates.length > 0 && (
        <ul className="candidates" aria-label="Sugestões">
          {candidates.map((one) => (
            <li key={one.document}>
              <button type="button" onClick={() => choose(one)}>
                <strong>{one.name}</strong> <small className="unbroken">{document(one.document)}</small>
              </button>
            </li>
          ))}
        </ul>
      )}
    </div>
  );
};
