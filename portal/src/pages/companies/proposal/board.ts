import type {
  CompanyMandate,
  MandateCompany,
  MandateRepresentative,
} from '../../../../../src/client/openapi.ts';
import { isOwnerRole, officeName } from '../../../../../src/shared/wording/roles.ts';
import { date, isoDay, startOfDay } from '../../../format.ts';
import { isGrant } from '../editor/entry-fields.ts';
import { revoked } from '../editor/revocation.ts';
import { wholeNumberOf } from '../editor/rows.ts';

/** What an *ata de eleição* or an *alteração contratual* does to those in office, and to the rules in force. */

export type Outcome = '' | 'stays' | 'reelected' | 'leaves' | 'staysPartner' | 'newQuotas';

export type Board = {
  readonly kind: 'ata' | 'alteracao';
  /** Those in office, or whose term has run out, by their position in the record. */
  readonly officers: readonly {
    readonly index: number;
    readonly outcome: Outcome;
    readonly quotas?: string;
    /** For a re-election to another office: the position of an entry that has that office. */
    readonly officeOf?: number;
  }[];
  readonly rules: readonly { readonly index: number; readonly ends: boolean }[];
  /** The day from which the paper holds. Default: its date. */
  readonly from: string;
  /** The term of those whom the paper elects. */
  readonly until: string;
  readonly afterTerm: string;
  readonly openedAt: string;
};

const isSamePost = (a: MandateRepresentative, b: MandateRepresentative): boolean =>
  a.cpf === b.cpf && a.cnpj === b.cnpj && a.role === b.role;

export const boardOf = ({ record, states }: CompanyMandate, kind: Board['kind'], now: Date): Board => {
  const { people = [], rules = [], instruments = [] } = record;
  const isOfGrant = (id: string | undefined): boolean =>
    instruments.some((instrument) => instrument.id === id && isGrant({ kind: instrument.kind }));

  const officers = people.flatMap((entry, index) => {
    const { state, isDeceased } = states.people[index] ?? {};
    const isSuperseded =
      state === 'expired' && people.slice(index + 1).some((later) => isSamePost(entry, later));
    // A deceased officer stays listed until a legal document transfers their office and shares to others.
    if (
      (state === 'revoked' && !isDeceased) ||
      isSuperseded ||
      isOfGrant(entry.instrument) ||
      entry.role === 'procurador'
    )
      return [];
    // Minutes must say what becomes of each officer, because one who is overlooked keeps signing.
    return [{ index, outcome: kind === 'ata' && state !== 'expired' ? ('' as const) : ('stays' as const) }];
  });
  const inForce = rules.flatMap(({ instrument }, index) =>
    states.rules[index]?.state === 'in_force' && !isOfGrant(instrument) ? [{ index, ends: false }] : [],
  );
  return {
    kind,
    officers,
    rules: kind === 'ata' ? [] : inForce,
    from: '',
    until: '',
    afterTerm: '',
    openedAt: now.toISOString(),
  };
};

/**
 * Lists the board's offices to which an officer can be re-elected, their own first. An election makes nobody a
 * partner, and takes nobody's quotas.
 */
export const officesFor = ({ officers }: Board, { people = [] }: MandateCompany, officer: number) => {
  const own = people[officer];
  const offices = [officer, ...officers.map(({ index }) => index)].flatMap((index) => {
    const entry = people[index];
    return entry && own && isOwnerRole(entry.role) === isOwnerRole(own.role)
      ? { index, name: officeName(entry) }
      : [];
  });

  return offices.filter((office) => office === offices.find(({ name }) => name === office.name));
};

/** Carries the answers over to converted rules. `sources` has each one's position before the conversion. */
export const withRulesFrom = (board: Board, sources: readonly number[]): Board => ({
  ...board,
  rules: sources.flatMap((source, index) =>
    board.rules.filter((answer) => answer.index === source).map(({ ends }) => ({ index, ends })),
  ),
});

/** Ends a term by `last` at the latest, whatever it said about staying in office. */
const endedBy = (entry: MandateRepresentative, last: string): MandateRepresentative => {
  const { until, afterTerm, afterTermUntil, ...rest } = entry;
  if (!until || until >= last) return { ...rest, until: last };
  return afterTerm && (!afterTermUntil || afterTermUntil > last) ? { ...entry, afterTermUntil: last } : entry;
};

/** Reads a typed number of quotas, such as "50.000". */
export const quotasOf = (typed = ''): number | undefined => wholeNumberOf(typed.trim());

/** Applies the answers to a record whose last instrument is the new paper. */
export const withBoard = (record: MandateCompany, board: Board): MandateCompany => {
  const { instruments = [], people = [], rules = [] } = record;
  const paper = instruments.at(-1);
  const from = board.from || paper?.issued || '';
  const last = startOfDay(from, -1)?.slice(0, 10);
  if (!paper || !last) return record;

  const term = {
    from,
    ...(board.until && { until: board.until }),
    ...(board.until &&
      board.afterTerm && { afterTerm: board.afterTerm as MandateRepresentative['afterTerm'] }),
  };
  const outcomeOf = (index: number) => board.officers.find((officer) => officer.index === index)?.outcome;
  const continuing = people.flatMap((entry, index): MandateRepresentative[] => {
    const { until, afterTerm, afterTermUntil, revokedAt, clause, text, document, ...kept } = entry;
    if (outcomeOf(index) === 'staysPartner')
      return [{ ...kept, role: 'sócio', title: undefined, from, instrument: paper.id }];
    if (outcomeOf(index) === 'newQuotas') {
      const weight =
        quotasOf(board.officers.find((officer) => officer.index === index)?.quotas) ?? entry.weight;
      return [{ ...kept, weight, from, until, afterTerm, afterTermUntil, revokedAt, instrument: paper.id }];
    }

    const officeOf = board.officers.find((officer) => officer.index === index)?.officeOf;
    const { role, title } = people[officeOf ?? index] ?? entry;
    const { title: _formerTitle, ...person } = kept;
    const office = { role, ...(title !== undefined && { title }) };
    return outcomeOf(index) === 'reelected' ? [{ ...person, ...office, ...term, instrument: paper.id }] : [];
  });
  const listed = people.map((entry, index) => {
    if (entry.instrument === paper.id) return { ...term, ...entry };
    return outcomeOf(index) === 'reelected' ? endedBy(entry, last) : entry;
  });

  const title = paper.title ?? `Alteração contratual de ${date(paper.issued ?? from)}`;
  const next = {
    ...record,
    instruments: instruments.with(-1, { from, ...paper, ...(board.kind === 'alteracao' && { title }) }),
    people: [...listed, ...continuing],
    rules: rules.map((rule, index) => {
      const ends = board.rules.some((answer) => answer.index === index && answer.ends);
      return ends && !(rule.until && rule.until < last) ? { ...rule, until: last } : rule;
    }),
  };

  const handover = from === isoDay(new Date(board.openedAt)) ? board.openedAt : (startOfDay(from) as string);
  const indexes = board.officers
    .filter(({ outcome }) => ['leaves', 'staysPartner', 'newQuotas'].includes(outcome))
    .map(({ index }) => index);
  return revoked(next, { list: 'people', indexes }, handover);
};
