import type { Representative as Signer } from '../../partners/partners.ts';
import type { Reservation } from '../../quorum/contract.ts';
import type { Part } from './holdings.ts';
import {
  grantTermOf,
  isNeverInForce,
  mandatoryPeople,
  reservationsOf,
  termAsReservation,
} from './members.ts';
import { type ImpliedAct, withImpliedActs } from './reading/implied-acts.ts';
import { type Company, documentOf, type Representative } from './schema.ts';

type Grant = { content: Company; entry: Representative };

/** Returns when a person's powers were revoked, so that an explanation can distinguish revocation from expiry. */
export const revocationsOf = (grants: readonly Grant[]): Pick<Signer, 'revokedAt'> => {
  const revokedAt = grants.flatMap(({ content, entry }) => grantTermOf(content, entry).revokedAt ?? []);
  return revokedAt.length > 0 ? { revokedAt } : {};
};

const grantsIn = ({ content, aliases, consentIds, isConsent }: Part) =>
  (content.people ?? []).flatMap((entry) =>
    [documentOf(entry), consentIds.get(documentOf(entry)) ?? []]
      .flat()
      .map((localId) => ({ entry, content, isConsent, id: aliases.get(localId) ?? localId })),
  );

/**
 * Lists each person in a mandate's records once. `limitsPerson(entry)` says whether the entry's limits, such as a
 * maximum amount, are set on the person (true) or on their group membership (false). For example, it is false for a
 * director who is also an attorney, because each role has its own limits.
 */
export const representativesOf = (
  parts: readonly Part[],
  implied: readonly ImpliedAct[],
): { representatives: Signer[]; limitsPerson: (entry: Representative) => boolean } => {
  const listed = parts.flatMap(grantsIn);
  const byDocument = Map.groupBy(listed, ({ entry }) => documentOf(entry));
  const delegators = new Set(listed.flatMap(({ entry }) => entry.delegatedBy?.cpf ?? []));
  const deceased = new Set(
    parts.flatMap((part) => [part, part.headOffice].flatMap((one) => one?.deceased ?? [])),
  );
  const mandatory = new Set(
    parts.flatMap(({ content }) => {
      const named = mandatoryPeople(content);
      return (content.people ?? []).filter((entry) => named.has(documentOf(entry)));
    }),
  );

  // Limits, such as a maximum amount, stay on the group membership of anybody who delegates their powers or signs a
  // holding company's consent. The code for those two cases would miss limits that are set on the person.
  const limitsPerson = (entry: Representative): boolean => {
    const [only, second] = byDocument.get(documentOf(entry)) ?? [];
    return only !== undefined && !second && !only.isConsent && !delegators.has(documentOf(entry));
  };

  const limitsOf = ({ entry, content }: Grant): Reservation[] => [
    ...(limitsPerson(entry) || mandatory.has(entry) ? reservationsOf(entry) : []),
    ...(mandatory.has(entry) ? termAsReservation(content, entry) : []),
  ];

  const representatives = [...Map.groupBy(listed, ({ id }) => id)].map(([document, own]): Signer => {
    // The dates of a group membership normally say when a person can sign. A person whose powers are never in force has
    // no membership, so mark them as suspended to keep them from signing. Do the same for a person who has died.
    const neverSigns =
      deceased.has(document) || own.every(({ entry, content }) => isNeverInForce(content, entry));
    return {
      document,
      name: own[0]?.entry.name ?? '',
      reservations: neverSigns ? [{ kind: 'suspended' }] : withImpliedActs(own.flatMap(limitsOf), implied),
      ...revocationsOf(own),
      ...(own[0]?.entry.cnpj !== undefined && { company: true as const }),
    };
  });
  return { representatives, limitsPerson };
};
