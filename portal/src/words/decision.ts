import type { OrderPerson } from '../../../src/client/openapi.ts';
import { withOneRenewal } from '../../../src/shared/wording/renewals.ts';

// The server provides the text of every decision (`presentation`). This file has only helpers for lists and
// names.

const all = new Intl.ListFormat('pt-BR', { type: 'conjunction' });

/** Joins items in the given order: `o valor, a plataforma e o meio`. */
export const listed = (items: readonly string[]): string => all.format(items);

/** Sorts and joins names: `Ana, Bruno e Carla`. */
export const together = (names: readonly string[]): string =>
  all.format(names.toSorted((one, other) => one.localeCompare(other, 'pt-BR')));

/** Returns a lookup of first names by person id. It gives the full name if two people share a first name. */
export const shortNames = (people: readonly Pick<OrderPerson, 'id' | 'name'>[]): ((id: string) => string) => {
  const first = (name: string | null): string => name?.split(' ')[0] ?? '';
  return (id) => {
    const name = people.find((one) => one.id === id)?.name ?? null;
    if (!name) return 'pessoa sem nome';
    return people.filter((one) => first(one.name) === first(name)).length > 1 ? name : first(name);
  };
};

/**
 * Joins the steps of one suggested way for an order to reach quorum: `Renovar o mandato de Ana; Dar a Rui
 * acesso à conta`.
 */
export const remedyText = ({ steps }: { steps: readonly { text: string }[] }): string =>
  withOneRenewal(steps.map(({ text }) => text)).join('; ');

/** Returns a group's display name. A name shorter than three characters gets a prefix: "grupo A". */
export const groupName = (group: string): string => (group.length < 3 ? `grupo ${group}` : group);
