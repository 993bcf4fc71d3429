import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { type CliContext, write, writeOutput } from '../../platform/cli/context.ts';
import { checkOutputPath, operatorOf, withReportDeps, writeOut } from '../../reports/reports.ts';
import { parseSubjectRequest, subjectReport } from './answer.ts';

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
    const found = await subjectReport(
      deps,
      operatorOf(purpose),
      parseSubjectRequest({ document, purpose }),
      context.signal,
    );
    if (out === '-') return write(context.stdout, `${JSON.stringify(found, null, 2)}\n`);
    const text = `${JSON.stringify(found, null, 2)}\n`;
    const { bytes } = await writeOut(out, Readable.from([Buffer.from(text)]), { force });
    context.stderr.write(`${out}: ${bytes} bytes\n`);
    if (json) await writeOutput(context, json, { file: out, bytes }, '');
  });
};
