import { periods } from '../../shared/wording/mandates.ts';
import type { ExplainedReservation } from './upheld.ts';
import type { Wording } from './wording-pt-br.ts';

const isBefore = (one: string, other: string): boolean => Date.parse(one) <= Date.parse(other);

/**
 * Whether a group's name suggests that its members hold a power of attorney (procuração) rather than an
 * elected term.
 */
export const isOfAttorneys = (group: string): boolean => /procura|attorney/i.test(group);

/**
 * Short Portuguese phrases for why a person cannot sign, or how to fix that, shown in a row beside the
 * person's name. Dates and amounts are formatted by `Wording`.
 */
const ptBr = {
  reservation: (
    { money, lastDay, instant }: Wording,
    reservation: ExplainedReservation,
    { at, isAttorney }: { at: string; isAttorney: boolean },
  ): string => {
    switch (reservation.kind) {
      case 'value_limit':
        return `Alçada de até ${money(reservation.maxCents)}`;
      case 'period_limit': {
        // Any usage may include orders that the person has yet to sign.
        const { usedCents } = reservation;
        const verb = usedCents === 0 ? 'já usou' : 'já usou ou reservou';
        const used = usedCents === null ? 'uso não informado' : `${verb} ${money(usedCents)}`;
        return `Alçada de até ${money(reservation.maxCents)} por ${periods[reservation.period]}, ${used}`;
      }
      case 'validity':
        return reservation.to != null && isBefore(reservation.to, at)
          ? `${isAttorney ? 'Procuração vencida' : 'Mandato vencido'} em ${lastDay(reservation.to)}`
          : `Mandato começa em ${instant(reservation.from ?? '')}`;
      case 'suspended':
        return 'Poderes suspensos para este ato';
      case 'upheld':
        return `Ressalva que se aplica a este ato${reservation.text === undefined ? '' : `: “${reservation.text}”`}`;
      case 'other':
        return `Ressalva pendente de revisão${reservation.text === undefined ? '' : `: “${reservation.text}”`}`;
    }
  },
  fix: (
    { day }: Wording,
    reservation: ExplainedReservation,
    { name, amount, at }: { name: string; amount: string | null; at: string },
  ): string => {
    switch (reservation.kind) {
      case 'value_limit':
        return `Ampliar a alçada de ${name}${amount === null ? '' : ` para este ato, de ${amount}`}`;
      case 'period_limit':
        return `Ampliar a alçada de ${name} por ${periods[reservation.period]}`;
      case 'validity':
        return reservation.from != null && !isBefore(reservation.from, at)
          ? `Aguardar o início do mandato de ${name}, em ${day(reservation.from)}`
          : `Renovar o mandato de ${name}`;
      case 'suspended':
        return `Retirar a suspensão de ${name}`;
      case 'upheld':
        return `Obter um documento que afaste a ressalva de ${name}`;
      case 'other':
        return `Revisar a ressalva de ${name}`;
    }
  },
  term: {
    ended: (group: string, end: string) =>
      isOfAttorneys(group) ? `Procuração vencida em ${end}` : `Mandato no grupo ${group} vencido em ${end}`,
    not_begun: (group: string, _end: string) => `Mandato no grupo ${group} ainda não começou`,
    extended: (group: string, end: string) =>
      `Mandato no grupo ${group} terminou em ${end} e vale até a posse de quem suceder`,
    unconfirmed: (group: string, end: string) =>
      `Mandato no grupo ${group} terminou em ${end}; a prorrogação não foi confirmada`,
    source: (group: string, _end: string) =>
      `A procuração de que depende no grupo ${group} não vale por inteiro`,
    not_granted: (_group: string, _end: string) => 'A procuração não abrange este ato ou valor',
  },
};

export type RowWording = typeof ptBr;

const english: RowWording = {
  reservation: ({ money, lastDay, instant }, reservation, { at }) => {
    switch (reservation.kind) {
      case 'value_limit':
        return `Signs up to ${money(reservation.maxCents)}`;
      case 'period_limit': {
        const used =
          reservation.usedCents === null ? 'usage unknown' : `${money(reservation.usedCents)} of it used`;
        return `Signs up to ${money(reservation.maxCents)} per ${reservation.period}, ${used}`;
      }
      case 'validity':
        return reservation.to != null && isBefore(reservation.to, at)
          ? `Term ended on ${lastDay(reservation.to)}`
          : `Term begins on ${instant(reservation.from ?? '')}`;
      case 'suspended':
        return 'Suspended for this act';
      case 'upheld':
        return `Reservation that applies to this act${reservation.text === undefined ? '' : `: “${reservation.text}”`}`;
      case 'other':
        return `Reservation pending review${reservation.text === undefined ? '' : `: “${reservation.text}”`}`;
    }
  },
  fix: ({ day }, reservation, { name, amount, at }) => {
    switch (reservation.kind) {
      case 'value_limit':
        return `Raise the limit of ${name}${amount === null ? '' : ` for this act of ${amount}`}`;
      case 'period_limit':
        return `Raise the limit per ${reservation.period} of ${name}`;
      case 'validity':
        return reservation.from != null && !isBefore(reservation.from, at)
          ? `Wait for the term of ${name} to begin on ${day(reservation.from)}`
          : `Renew the term of ${name}`;
      case 'suspended':
        return `Lift the suspension of ${name}`;
      case 'upheld':
        return `Obtain a document that lifts the reservation of ${name}`;
      case 'other':
        return `Review the reservation of ${name}`;
    }
  },
  term: {
    ended: (group, end) => `Term in group ${group} ended on ${end}`,
    not_begun: (group) => `Term in group ${group} has not begun`,
    extended: (group, end) =>
      `Term in group ${group} ended on ${end} and runs until a successor takes office`,
    unconfirmed: (group, end) => `Term in group ${group} ended on ${end}; its renewal is not confirmed`,
    source: (group) => `The source power of attorney in group ${group} is not fully valid`,
    not_granted: () => 'The power of attorney does not cover this act or amount',
  },
};

export const rowWordings = { 'pt-BR': ptBr, en: english } as const;
