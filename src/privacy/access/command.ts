import { buffer } from 'node:stream/consumers';
import { type CliContext, write } from '../../platform/cli/context.ts';
import { checkOutputPath, operatorOf, withReportDeps } from '../../reports/reports.ts';
import { jsonReport, writeDocument } from '../command-output.ts';
import { sharedCodesText, unattributedText } from '../unsearched-text.ts';
import { parseSubjectRequest, subjectReport } from './answer.ts';
import { answerDocument } from './document.ts';

export type SubjectOptions = { purpose: string; out?: string; force?: boolean; json?: boolean };

/** `lastro report subject`: exports all data held on one person (LGPD subject access). */
export const subjectCommand = async (
  context: CliContext,
  cpf: string,
  { purpose, out = '-', force = false, json }: SubjectOptions,
): Promise<void> => {
  if (out !== '-') await checkOutputPath(out, force);
  const document = cpf === '-' ? (await buffer(context.stdin)).toString('utf8').trim() : cpf;
  await withReportDeps(context, { addsJobs: false }, async (deps) => {
    const request = parseSubjectRequest({ document, purpose });
    const found = await subjectReport(deps, operatorOf(purpose), request, context.signal);

    for (const { place, text } of found.toDo) await write(context.stderr, `to do: ${place}: ${text}\n`);
    for (const { place, text } of found.toCheck) await write(context.stderr, `check: ${place}: ${text}\n`);
    if (found.toDo.length > 0) context.setExitCode(1);

    const text = jsonReport(found);
    if (out === '-') return write(context.stdout, text);

    const shared = sharedCodesText(found.sharedCodes);
    for (const line of [...shared, ...unattributedText(found.unsearched)])
      await write(context.stderr, `${line}\n`);
    await writeDocument(
      context,
      { out, force, json },
      { text, document: () => answerDocument(found, request.cpf, deps.config) },
    );
  });
};
