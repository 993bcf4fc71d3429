import { plainCount } from '../../shared/wording/counted.ts';
import { gapMark } from '../tsql/gaps.ts';
import { type Catalog, translateQuery } from '../tsql/query.ts';
import { attempt, type Query, UntranslatableError } from '../tsql/syntax.ts';
import { differs, type Finding } from './finding.ts';

// What the plan says about a view that a person must finish.

type Draft = { readonly sql: string; readonly gaps: number; readonly columns: readonly string[] };

export type Untranslated = {
  readonly error: UntranslatableError;
  readonly draft: Draft | undefined;
  /** The untranslated views that it reads. */
  readonly awaited: readonly string[];
  /** Whether the stand-in serves one of those without its columns. */
  readonly lacksColumns: boolean;
};

export const asComment = (text: string): string =>
  text
    .trim()
    .replace(/\r\n?/g, '\n')
    .replace(/^/gm, '-- ')
    .replace(/[ \r]+$/gm, '');

/** Translates a query with gaps. Undefined if its structure is not understood, as with PIVOT or recursion. */
export const draftOf = (catalog: Catalog, parse: () => Query): Draft | undefined => {
  const gaps = new Set<string>();
  const query = attempt(() => translateQuery(catalog, parse(), gaps));

  return query instanceof UntranslatableError || gaps.size === 0
    ? undefined
    : { sql: query.sql, gaps: gaps.size, columns: query.columns.map(({ name }) => name) };
};

export const causeOf = ({ error, awaited, lacksColumns }: Untranslated): string => {
  const waits = `it waits for ${awaited.join(' and ')}`;
  if (lacksColumns && error.what.startsWith('the reference to')) {
    return `${waits}, whose columns the stand-in cannot compute`;
  }
  return awaited.length > 0 ? `${error.message}, and ${waits}` : error.message;
};

export const manualFinding = (name: string, untranslated: Untranslated, hasNoRows: boolean): Finding => {
  const task = untranslated.draft ? 'Fill the gaps of its draft in views/' : 'Write it in its file in views/';
  const proof = hasNoRows
    ? 'The stand-in cannot compute its rows, so the certificate lists it as not proven'
    : 'Its rows are then compared like those of any other view';

  return differs(`view:${name}`, `Not created: ${causeOf(untranslated)}`, `${task}. ${proof}`);
};

/** The comments with which the file of an untranslated view starts. `head` is its CREATE VIEW, up to AS. */
export const draftText = (head: string, untranslated: Untranslated, comments: readonly string[]): string => {
  const { draft } = untranslated;
  const cause = `To be written by hand: ${causeOf(untranslated)}.`;
  if (!draft) {
    return asComment([cause, `${head} …`, ...comments].join('\n'));
  }

  const task = `This draft has ${plainCount(draft.gaps, 'gap')}. Replace each ${gapMark} … >> with PostgreSQL's SQL, and uncomment the draft.`;
  return `${asComment(`${cause}\n${task}`)}\n\n${asComment([head, `${draft.sql};`, ...comments].join('\n'))}`;
};
