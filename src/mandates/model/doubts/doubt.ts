import type { Reach } from '../../../quorum/quorum.ts';
import type { Compiled } from '../compile.ts';
import type { DoubtCode } from '../finding-classes.ts';
import type { Stated } from '../reading/wording.ts';
import type { Company, MandateRule, Representative } from '../schema.ts';
import type { Span } from '../terms.ts';
import type { Edit } from './edits.ts';
import type { Sentence } from './sentences.ts';

/** A place where a record may let the wrong people sign, and who waits for a review because of it. */

/** A rule's position in the record, and the position of one of its powers or of a part of its template. */
export type ClauseRef = [rule: number, part: number];

/** These entries of `people` are uncertain from `start` on, and so is whoever has a power from them. */
export type HoldersWait = {
  kind: 'holders';
  people: number[];
  start: number;
  powers?: string[];
  products?: string[] | undefined;
};

/** The signers of these orders wait, unless they meet the stricter reading. Without one, they all wait. */
export type ActsWait = {
  kind: 'acts';
  reach: Reach;
  for?: string | undefined;
  /** The acts that have waits of their own, and so need none for implying this one. */
  beside?: string[];
  /** Only the holders of the instrument at this position wait. */
  instrument?: number;
  stricter?:
    | { only: ClauseRef[] }
    | { without: ClauseRef[] }
    | { needs: string[] }
    | { byLaws: true }
    | { allOf: string[] };
};

/** Somebody may be missing from those whom "all", "majority" or a share of the capital counts. */
export type CountWait = {
  kind: 'count';
  clause: ClauseRef;
  /** The role as the rule names it. */
  role: string;
  span: Span;
  missing: { heads: number; weight?: number | undefined };
  /** The role under which the missing people are on record, if they are. */
  heldAs?: string;
};

/** A rule's restrictions may be meant for this product too. */
export type ProductWait = { kind: 'product'; rule: number; product: string };

export type Wait = HoldersWait | ActsWait | CountWait | ProductWait;

export type Doubt = {
  code: DoubtCode;
  path: [list: 'rules' | 'people' | 'instruments', position: number];
  /** It names nobody, because it goes into certificates. */
  sentence: Sentence;
  /** The code that ends this doubt in `confirmedReadings`. */
  confirmation: string;
  /** The codes of wider doubts, which include this one. */
  alsoConfirmedBy?: string[];
  /** It begins only when a running term ends. A renewal may come first, so it is listed only as that day nears. */
  isAfterTerm?: boolean;
  /** When it can affect an order. */
  span: Span;
  waits: Wait[];
};

/** What is known about a record beside its content. */
export type Evidence = {
  edits: readonly Edit[];
  /** The products of the stored areas. */
  products: readonly string[];
};

/** What a doubt is looked for in. Most records need no compilation for that, so it is done on demand. */
export type Examined = Evidence & { company: Company; compiled: () => Compiled };

export const positionOf = ({ path }: Stated): number => Number(path[1]);

const partsByRule = new WeakMap<Compiled['stated'], Map<number, Stated[]>>();

const partsOf = ({ stated, explicit }: Compiled, rule: number): Stated[] => {
  const parts = partsByRule.get(stated) ?? Map.groupBy([...stated, ...explicit], positionOf);
  partsByRule.set(stated, parts);
  return parts.get(rule) ?? [];
};

export const refOf = (compiled: Compiled, clause: Stated): ClauseRef => [
  positionOf(clause),
  partsOf(compiled, positionOf(clause)).findIndex(({ rule }) => rule.id === clause.rule.id),
];

export const clauseAt = (compiled: Compiled, [rule, part]: ClauseRef): Stated | undefined =>
  partsOf(compiled, rule)[part];

/**
 * Tells an entry from the record's others in a confirmation. A confirmation stays after an erasure, so it takes only
 * the check digits of the CPF, which identify nobody.
 */
export const entryKey = ({ people = [] }: Company, entry: Representative): unknown[] => {
  const keyOf = ({ cpf, cnpj, role }: Representative): string => `${(cpf ?? cnpj)?.slice(-2)} ${role}`;
  const alike = people.filter((other) => keyOf(other) === keyOf(entry));
  return [keyOf(entry), alike.indexOf(entry)];
};

/** Returns what a rule says, without its dates and citation. An edit of those keeps a confirmation. */
export const wordingOf = (rule: MandateRule): object => {
  const { power, exceptPowers, above, upTo, channels, products, needs, unless, delegable, template } = rule;
  const effect = [rule.allow, rule.require, rule.signers, rule.forbid, rule.with, rule.prevails, rule.for];
  return { power, exceptPowers, above, upTo, channels, products, needs, unless, delegable, template, effect };
};
