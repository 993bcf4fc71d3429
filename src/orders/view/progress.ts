import { z } from 'zod';
import { joinCombinations } from '../../quorum/quorum.ts';

const signerSchema = z.object({ id: z.string(), name: z.string().nullable() });
type Signer = z.output<typeof signerSchema>;

export const progressSchema = z
  .object({
    signed: z.array(signerSchema).describe('The people whose signatures count, in the order of signing.'),
    needed: z
      .int()
      .nullable()
      .describe('Those who signed, plus the fewest who must still sign. null if nobody may sign now.'),
    missing: z
      .array(z.array(signerSchema))
      .describe('Sets of people, any one of which completes the order: at most five, the smallest first.'),
    missingText: z.string().nullable().describe('`missing` in Portuguese, such as "Ana e (Bruno ou Carla)".'),
    remindedAt: z.string().optional().describe('The last reminder, while the order awaits signatures.'),
  })
  .meta({ title: 'SigningProgress' });

export type Progress = z.output<typeof progressSchema>;

/** A party whose signatures are not sufficient yet: whom it asks to sign, and the sets that would complete it. */
type OpenParty = { signers: Signer[]; sets: string[][] | null };

export type ProgressRow = { signed: Signer[]; open: OpenParty[] | null; remindedAt?: string | null };

/** SQL for the `ProgressRow` of `order_states e`. It reads a decision only while the order may be signed. */
export const progressSql = `CASE WHEN e.signing_state <> 'not_tracked' THEN json_build_object(
    'signed', ARRAY(SELECT json_build_object('id', a.pessoa_id, 'name', max(a.nome)) FROM assinaturas a
      WHERE a.envelope_id = e.envelope_id AND a.motivo_recusa IS NULL
      GROUP BY a.pessoa_id ORDER BY min(a.assinada_em), a.pessoa_id),
    'open', CASE WHEN e.state = 'awaiting_signatures' THEN ARRAY(SELECT json_build_object(
        'sets', coalesce((p.conferencia->'completions')::json, p.saida::json->'coalitions'->'minimal'),
        'signers', ARRAY(SELECT json_build_object('id', q.pessoa_id, 'name', q.nome) FROM participantes q
          WHERE q.envelope_id = p.envelope_id AND q.parte = p.parte AND q.signatario))
      FROM partes p WHERE p.envelope_id = e.envelope_id AND (p.conferencia->>'sufficient')::boolean IS NOT TRUE
      ORDER BY p.parte) END,
    'remindedAt', CASE WHEN e.state = 'awaiting_signatures' THEN (SELECT max(v.data_evento) FROM eventos_envelope v
      WHERE v.envelope_id = e.envelope_id AND v.tipo_evento = 'reminded') END
  ) END`;

const maxListed = 5;
const maxNamed = 3;

/** Bounds the work for an order with many parties, each with many combinations. */
const maxKept = 12;

const setsOf = ({ signers, sets }: OpenParty): string[][] => {
  // Without the decision's body, nobody is named.
  if (!sets) return [];

  const asked = new Set(signers.map(({ id }) => id));
  const usable = sets.filter((set) => set.every((id) => asked.has(id)));

  // A decision lists only its first combinations, which may leave out the signers that the order names.
  return usable.length > 0 ? usable.slice(0, maxKept) : [[...asked]];
};

const all = new Intl.ListFormat('pt-BR');
const either = new Intl.ListFormat('pt-BR', { type: 'disjunction' });

const nameOf = ({ name }: Signer): string => name ?? 'pessoa sem nome informado';
const byName = (one: Signer, other: Signer): number => nameOf(one).localeCompare(nameOf(other), 'pt-BR');

/** Names first the people who are in every set, and then the choice among the others. */
const inWords = (sets: readonly Signer[][]): string => {
  const always = (sets[0] ?? []).filter((person) => sets.every((set) => set.includes(person)));
  if (sets.length === 1) return all.format(always.map(nameOf));

  const others = sets.slice(0, maxNamed).map((set) => set.filter((person) => !always.includes(person)));
  const choices = others.map((set) => all.format(set.map(nameOf)));
  if (sets.length > maxNamed) choices.push('outra combinação');
  const choice = others.some(({ length }) => length > 1) ? choices.join('; ou ') : either.format(choices);

  return always.length === 0 ? choice : all.format([...always.map(nameOf), `(${choice})`]);
};

/** Says who has signed an order with a quorum, and who is missing. */
export const progressOf = ({ signed, open, remindedAt }: ProgressRow, isSigned: boolean): Progress => {
  const people = new Map(open?.flatMap(({ signers }) => signers).map((person) => [person.id, person]));
  // One signature counts for all of a person's parties and acts.
  const sets = joinCombinations((open ?? []).map(setsOf), maxKept)
    .minimal.map((set) => set.flatMap((id) => people.get(id) ?? []).sort(byName))
    .filter(({ length }) => length > 0)
    .sort(
      (one, other) =>
        one.length - other.length || one.map(nameOf).join().localeCompare(other.map(nameOf).join(), 'pt-BR'),
    );

  const [smallest] = sets;
  if (!smallest) return { signed, needed: isSigned ? signed.length : null, missing: [], missingText: null };

  return {
    signed,
    needed: signed.length + smallest.length,
    missing: sets.slice(0, maxListed),
    missingText: inWords(sets),
    ...(remindedAt && { remindedAt: new Date(remindedAt).toISOString() }),
  };
};
