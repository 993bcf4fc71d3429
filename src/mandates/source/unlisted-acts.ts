import type { Restriction } from '../../quorum/contract.ts';
import { keysUsed } from '../model/check.ts';
import type { Mandate } from '../model/powers.ts';
import { doubtPrefix } from '../model/reading/implied-acts.ts';
import { type Catalog, isBuiltInPower } from '../model/reference-data.ts';
import type { Company } from '../model/schema.ts';

/**
 * A partner system may call a loan `P10`, while a record restricts `sign_credit_contract`. Until `P10` is listed in the
 * stored catalog, nothing says whether they are the same act. Its orders wait for a reviewer, because they would
 * otherwise pass under `"*"` and miss the restriction.
 */

/** Returns the question for a reviewer, if `power` is unlisted and `restricting` names a built-in act. */
const questionAbout = (restricting: object, power: string, listed: Catalog['powers']): string | undefined => {
  if (isBuiltInPower(power) || listed.some(({ key }) => key === power)) {
    return undefined;
  }

  const named = keysUsed(restricting).filter(({ kind, key }) => kind === 'powers' && isBuiltInPower(key));
  const acts = [...new Set(named.map(({ key }) => key))].sort();
  if (acts.length === 0) {
    return undefined;
  }

  return (
    `confirmação de que o ato ${power} não é nenhum destes, que o cadastro trata à parte: ${acts.join(', ')}. ` +
    `Para que a pergunta não se repita, inclua ${power} em Áreas e tabelas, Atos, e preencha "Também é" (alsoIs)`
  );
};

/** Makes a company's orders for an unlisted act wait for a reviewer, if its mandate singles out a built-in act. */
export const withUnlistedActWait = (mandate: Mandate, power: string, listed: Catalog['powers']): Mandate => {
  const { rules, restrictions, groups, representatives, facts } = mandate;
  const text = questionAbout({ rules, restrictions, groups, representatives }, power, listed);
  if (text === undefined) {
    return mandate;
  }

  const question = { id: `${doubtPrefix}ato-sem-cadastro`, holds: null, text };
  const wait: Restriction = {
    id: 'ato-sem-cadastro',
    version: mandate.parts[0]?.version ?? 0,
    kind: 'approval',
    power,
    metBy: [{ needs: [question.id] }],
  };

  return { ...mandate, restrictions: [...restrictions, wait], facts: [...facts, question] };
};

/** The same for an individual's record. Only the attorneys wait, since its rules never bind the individual. */
export const withUnlistedActReservations = (
  record: Company,
  power: string,
  listed: Catalog['powers'],
): Company => {
  const { rules, people = [] } = record;
  const text = questionAbout({ rules, people }, power, listed);
  if (text === undefined) {
    return record;
  }

  const reserved = people.map((entry) => ({
    ...entry,
    reservations: [...(entry.reservations ?? []), `Falta a ${text}.`],
  }));
  return { ...record, people: reserved };
};
