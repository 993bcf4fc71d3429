import { type CliContext, write, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type Conversion, readConversion } from '../conversion/conversion.ts';
import { yamlEntry } from '../file/write.ts';
import { cnpj } from '../model/fields.ts';
import { changedPowersText } from '../upgrade/changed-powers.ts';
import { parseOption } from './options.ts';

const summaryOf = ({ isNeeded, record, differences }: Conversion): string => {
  if (!isNeeded) return 'The record has no "signers" or "template" to convert.';
  if (!record) return 'The record cannot be converted automatically.';

  const effect =
    differences.length > 0
      ? 'Check these differences against the papers.'
      : 'The same people sign every act.';
  return `${effect} Nothing was stored; \`lastro mandates apply\` stores the proposal.`;
};

const grantorsAdvice =
  'An attorney needs a review until the procuração has "issued" and "grantedBy", or "grantorsConfirmed: true".';

/** Runs `lastro mandates convert`. The file goes to standard output, and the report to standard error. */
export const convertCommand = async (
  context: CliContext,
  given: string,
  { json }: { json?: boolean },
): Promise<void> => {
  const company = parseOption('<cnpj>', cnpj, given);
  const conversion = await readConversion(await context.postgres(), company, {
    now: new Date(),
    caller: 'cli',
  });
  if (!conversion) throw new ExpectedError(`no company ${company} is stored`, 1);

  const { record, differences, unconverted } = conversion;
  if (!record) context.setExitCode(1);
  if (json) return writeOutput(context, true, conversion, '');

  const asksAboutGrantors =
    record?.rules?.some(({ delegable }) => delegable) &&
    differences.some(({ needsReview }) => needsReview.length > 0);
  const report = [
    ...differences.map(changedPowersText),
    ...(asksAboutGrantors ? [grantorsAdvice] : []),
    ...unconverted.map(({ field, message }) => `not converted: ${field && `${field}: `}${message}`),
    summaryOf(conversion),
  ];
  if (record) await write(context.stdout, `companies:\n${yamlEntry(record)}`);
  await write(context.stderr, `${report.join('\n')}\n`);
};
