import { ExpectedError } from '../../platform/errors.ts';
import { languageDependents } from '../plan/language-dependents.ts';
import type { SourceModel } from '../plan/model.ts';
import type { Plan } from '../plan/plan-file.ts';
import { type SqlServer, withSqlServer } from '../sqlserver/connection.ts';
import { readLanguage } from '../sqlserver/language.ts';
import { usEnglish } from '../tsql/language.ts';
import type { MigrateDeps } from './deps.ts';

/** Runs `work` with a session of the source in the plan's language. */
export const withPlanSession = <Result>(
  { source }: Pick<MigrateDeps, 'source'>,
  plan: Plan,
  signal: AbortSignal | undefined,
  work: (server: SqlServer) => Promise<Result>,
): Promise<Result> => withSqlServer(source, signal, work, plan.source.language);

/** @throws ExpectedError if a plan records no language, the login has another than `us_english`, and an expression depends on it. */
export const requireLanguage = async (source: string, plan: Plan, model: SourceModel): Promise<void> => {
  const dependents = plan.source.language ? [] : languageDependents(plan, model);
  if (dependents.length === 0) {
    return;
  }

  const { name } = await withSqlServer(source, undefined, readLanguage, 'login');
  if (name === usEnglish.name) {
    return;
  }
  throw new ExpectedError(
    `This plan records no language. The login's is ${name}, and these depend on it: ${dependents.map((each) => each.name).join(', ')}. ` +
      "Run `lastro migrate plan --update` with --source-language and the applications' language",
    1,
  );
};
