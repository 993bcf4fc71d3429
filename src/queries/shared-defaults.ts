import type { NamedValue } from '../lake/lake.ts';
import { isCpf } from '../shared/wording/check-digits.ts';
import type { Definitions, Kind } from './definitions.ts';

/** Digits that may be a CPF: in any grouping, or with leading zeros lost or added. */
const cpfLike = /(?<!\d)(?:0*\d{9,11}|\d{1,3}(?:[\s./-]?\d{3}){2}[\s./-]\d{2})(?!\d)/g;

/** A parameter that is named after a CPF also counts with a part of one, or a mistyped one. */
const hasCpf = ({ name, value }: NamedValue): boolean => {
  if (value === null) return false;
  if (name.includes('cpf') && !name.includes('cnpj') && /\d{3}/.test(value)) return true;

  return (value.match(cpfLike) ?? []).some((found) =>
    isCpf(found.replaceAll(/\D/g, '').padStart(11, '0').slice(-11)),
  );
};

/** Empties the defaults that have a CPF, which their author may have seen under a grant that other readers lack. */
export const withoutCpfDefaults = <Definition extends Definitions[Kind]>(
  definition: Definition,
): Definition => {
  if (!('parameters' in definition)) return definition;

  const parameters = definition.parameters.map((each) => (hasCpf(each) ? { ...each, value: null } : each));
  return { ...definition, parameters };
};
