import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { Problem } from '../../platform/http/problem.ts';
import { cnpj, day } from '../model/fields.ts';
import { readCompanyView } from '../view/company.ts';
import type { Reading } from '../view/schema.ts';
import { parseOption } from './options.ts';
import { companyText } from './text.ts';

/** Runs `lastro mandates show`. */
export const showCommand = async (
  context: CliContext,
  given: string,
  { at, reading, json }: { at?: string; reading?: Reading; json?: boolean },
): Promise<void> => {
  const company = parseOption('<cnpj>', cnpj, given);
  const asked = {
    day: at === undefined ? undefined : parseOption('--at', day, at),
    reading,
    viewer: { isClient: false, areas: null },
  };
  const view = await readCompanyView(
    { db: await context.postgres(), clock: () => new Date() },
    company,
    asked,
  ).catch((error: unknown) => {
    throw error instanceof Problem ? new ExpectedError(error.message, 1) : error;
  });
  if (!view)
    throw new ExpectedError(
      `no company ${company} ${at === undefined || reading === 'known' ? 'is stored' : `was stored on ${at}`}`,
      1,
    );
  await writeOutput(context, json, view, companyText(view));
};
