import type { DecisionToExplain } from '../../quorum/quorum.ts';
import { type OpenOrder, type OrderDecision, partyRole, personType, type StoredParty } from '../model.ts';

/** The parties of the order `e`, as a JSON array of `StoredParty`. */
export const storedPartiesSql = `to_json(ARRAY(SELECT json_build_object(
    'role', CASE p.papel WHEN '${partyRole.requester}' THEN 'requester' ELSE 'guarantor' END,
    'type', CASE p.tipo_pessoa WHEN '${personType.company}' THEN 'company' ELSE 'person' END,
    'document', p.documento, 'name', p.nome, 'verdict', p.veredito, 'failureReason', p.motivo_falha,
    'certificate', p.certificado, 'input', p.entrada, 'output', p.saida::json, 'checked', p.conferencia,
    'people', ARRAY(SELECT json_build_object('id', q.pessoa_id, 'document', q.documento, 'name', q.nome,
        'email', q.email, 'phone', q.telefone, 'reserved', q.reservado, 'enabled', q.habilitado, 'signer', q.signatario)
      FROM participantes q WHERE q.envelope_id = p.envelope_id AND q.parte = p.parte ORDER BY q.pessoa_id))
  FROM partes p WHERE p.envelope_id = e.envelope_id ORDER BY p.parte))`;

/** Converts the parties of a newly made decision to `StoredParty` objects. */
export const partiesAsStored = ({ parties }: OrderDecision): StoredParty[] =>
  parties.map(
    ({ party: { index: _, ...party }, participants, name, verdict, failureReason, input, output }) => ({
      ...party,
      name,
      verdict,
      failureReason,
      certificate: null,
      input,
      output,
      people: participants,
      checked: null,
    }),
  );

const personState = ({ type, failureReason }: StoredParty): 'known' | 'unknown' | 'deceased' | undefined => {
  if (type !== 'person') return undefined;
  if (failureReason === 'person_unknown') return 'unknown';
  return failureReason === 'person_deceased' ? 'deceased' : 'known';
};

/** Builds the input for presenting a party's decision. All renderers use it. */
export const toPresent = (
  party: StoredParty,
  { request: { signers }, declined = [] }: Pick<OpenOrder, 'request' | 'declined'>,
): Omit<DecisionToExplain, 'language'> => {
  const { input, output, people } = party;
  const available = people.filter(
    ({ id, document }) => !declined.includes(id) && (signers?.includes(document) ?? true),
  );

  return {
    input,
    output,
    names: Object.fromEntries(people.flatMap(({ id, name }) => (name === null ? [] : [[id, name]]))),
    party: {
      person: personState(party),
      chosen: signers || declined.length > 0 ? available.map(({ id }) => id) : undefined,
      declined,
      signers: people.filter(({ signer }) => signer).map(({ id }) => id),
    },
  };
};
