import { useApiQuery } from '../../parts/api-query.ts';
import { type Names, templateNames } from './mandate-words.ts';

/** The wording of the standard clauses, for `ruleWords`. */
export const useClauseNames = (): Names =>
  templateNames(useApiQuery('GET /v1/mandates/templates').data?.items ?? []);
