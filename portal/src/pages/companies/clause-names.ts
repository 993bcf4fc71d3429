import type { Names } from '../../../../src/shared/wording/mandates.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { templateNames } from './words/rules.ts';

/** Returns the wording of the standard clause templates, which `ruleWords` uses to describe rules. */
export const useClauseNames = (): Names =>
  templateNames(useApiQuery('GET /v1/mandates/templates').data?.items ?? []);
