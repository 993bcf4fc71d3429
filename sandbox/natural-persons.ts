import { dayInBrazil } from '../src/shared/brazil-time.ts';
import type { Person } from './company.ts';
import { cpfOf } from './documents.ts';
import { mailbox } from './names.ts';

/** A person's civil status, with the field names of the people service. */
export type CivilStatus = {
  falecida?: boolean | null;
  data_nascimento?: string | null;
  emancipada?: boolean;
  capacidade?: 'plena' | 'assistida' | 'representada' | null;
  assistentes?: string[] | null;
  estado_civil?: 'solteira' | 'casada' | 'separada' | 'divorciada' | 'viuva' | null;
  regime_bens?: string | null;
  conjuge?: string | null;
};

/** The default civil status: adult, alive, with full legal capacity, single. */
export const usualStatus: CivilStatus = {
  falecida: false,
  data_nascimento: '1980-05-20',
  capacidade: 'plena',
  assistentes: [],
  estado_civil: 'solteira',
};

/** Returns a 1 January birth date, so that the person has this age throughout the current year in São Paulo. */
export const aged = (years: number): { data_nascimento: string } => ({
  data_nascimento: `${Number(dayInBrazil(new Date()).slice(0, 4)) - years}-01-01`,
});

// The first key, `somebody`, is the default person in sample orders. CPFs start at 990.000.201, so that they
// cannot collide with those of the demo companies' people.
const keys = [
  'somebody',
  'mother',
  'father',
  'assisted_minor',
  'unassisted_minor',
  'emancipated_minor',
  'child',
  'deceased',
  'represented',
  'under_curator',
  'capacity_unknown',
  'husband',
  'wife',
  'separate_property',
  'marriage_unknown',
  'wife_of_a_stranger',
  'widow_on_record_as_married',
  'mail_returned',
  'stranger',
] as const;
export type NaturalPerson = (typeof keys)[number];

export const cpfOfPerson = (key: NaturalPerson): string => cpfOf(990_000_201 + keys.indexOf(key));

const married = (conjuge: NaturalPerson, regime_bens = 'comunhao_parcial'): CivilStatus => ({
  estado_civil: 'casada',
  regime_bens,
  conjuge: cpfOfPerson(conjuge),
});

const parents = { assistentes: [cpfOfPerson('mother'), cpfOfPerson('father')] };

/**
 * Each sample individual's name and civil status. The person with the key `stranger` is omitted, so that one
 * person is unknown to the people service.
 */
const written: Record<Exclude<NaturalPerson, 'stranger'>, [name: string, status: CivilStatus]> = {
  somebody: ['Lúcia Andrade', {}],
  mother: ['Regina Prado', {}],
  father: ['Sérgio Prado', {}],
  assisted_minor: ['Clara Prado', { ...aged(16), ...parents }],
  unassisted_minor: ['Davi Moura', aged(16)],
  emancipated_minor: ['Elaine Braga', { ...aged(16), emancipada: true }],
  child: ['Igor Prado', { ...aged(10), ...parents }],
  deceased: ['Osvaldo Pires', { falecida: true }],
  represented: ['Neide Falcão', { capacidade: 'representada' }],
  under_curator: ['Jonas Vidal', { capacidade: 'assistida', assistentes: [cpfOfPerson('somebody')] }],
  capacity_unknown: ['Edna Peixoto', { capacidade: null }],
  husband: ['Márcio Salles', married('wife')],
  wife: ['Paula Salles', married('husband')],
  separate_property: ['Rui Bastos', married('stranger', 'separacao_convencional')],
  marriage_unknown: ['Telma Rios', { estado_civil: null }],
  wife_of_a_stranger: ['Vera Lins', married('stranger')],
  widow_on_record_as_married: ['Wilma Pires', married('deceased')],
  mail_returned: ['Zeca Farias', {}],
};

/**
 * Returns the individuals who are parties to orders in their own name, one for each legal situation that
 * affects the capacity to sign.
 */
export const naturalPersons = (): (Person & { civil: CivilStatus })[] =>
  Object.entries(written).map(([key, [nome, civil]], index) => ({
    cpf: cpfOfPerson(key as NaturalPerson),
    nome,
    // Mail to `devolvido.example` always bounces.
    email: `${mailbox(nome)}@${key === 'mail_returned' ? 'devolvido' : 'pessoal'}.example`,
    telefone: `+55119${String(98_000_000 + index)}`,
    civil,
  }));
