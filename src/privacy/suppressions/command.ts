import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { localUser } from '../../platform/cli/local-user.ts';
import { openJournal, readingSecrets } from '../../platform/journal/journal.ts';
import { importJournalledErasures } from '../../platform/privacy/journalled-erasures.ts';
import { suppressedIds } from '../../platform/privacy/suppressions.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { plainDocument } from '../../shared/written/document.ts';
import { endSuppression, listSuppressions, type SuppressionView } from './suppressions.ts';

type Options = { cpf?: string; end?: boolean; reason?: string; json?: boolean };

const day = (instant: string): string => dayInBrazil(new Date(instant));

const showSuppression = ({ reference, startedAt, endedAt, endedBy, returns }: SuppressionView): string => {
  const ended = endedAt ? `; suppression ended on ${day(endedAt)} by ${endedBy}` : '';
  const lines = returns.map(({ place, outcome, records, lastAt }) => {
    const what =
      outcome === 'unchecked'
        ? 'written without the check'
        : `${plainCount(records, 'record')} ${outcome.replace('_', ' ')}`;
    return `${place}: ${what}, last on ${day(lastAt)}`;
  });

  const details = lines.length > 0 ? lines : ['nothing has arrived'];
  return [`${reference}: erasure run on ${day(startedAt)}${ended}`, ...details].join('\n  ');
};

/** `lastro suppression` */
export const suppressionCommand = async (
  context: CliContext,
  reference: string | undefined,
  options: Options,
): Promise<void> => {
  const { end = false, json } = options;
  const cpf = options.cpf === undefined ? undefined : plainDocument(options.cpf);
  const reason = options.reason?.trim();
  const isFiltered = reference !== undefined || cpf !== undefined;
  if (cpf !== undefined && !isCpf(cpf))
    throw new ExpectedError('--cpf: expected eleven digits with valid check digits');
  if (end !== Boolean(reason)) throw new ExpectedError('--end and --reason go together');
  if (end && !isFiltered) throw new ExpectedError('--end needs the reference of the erasure, or --cpf');

  const [config, db] = [context.config(), await context.postgres()];
  const items = await withOpened(openConfiguredStore(config), async ({ store }) => {
    const journal = openJournal(config, db, store);
    await importJournalledErasures(journal);

    const found = await listSuppressions(db, {
      references: reference === undefined ? undefined : [reference],
      personIds: cpf === undefined ? undefined : suppressedIds(await readingSecrets(journal), cpf),
    });
    if (isFiltered && found.length === 0)
      throw new ExpectedError('no erasure matches; `lastro suppression` lists them', 1);

    const [running, another] = found.filter(({ endedAt }) => endedAt === null);
    if (!reason || !running) return found;
    if (another && cpf === undefined)
      throw new ExpectedError('that reference was used for several people; add --cpf');
    return [await endSuppression(journal, running.id, { by: localUser(), at: new Date(), reason })];
  });

  await writeOutput(context, json, { items }, items.map(showSuppression).join('\n') || 'Nobody was erased.');
};
