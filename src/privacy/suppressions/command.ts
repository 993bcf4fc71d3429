import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { localUser } from '../../platform/cli/local-user.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { openJournal, readingSecrets } from '../../platform/journal/journal.ts';
import { importJournalledErasures } from '../../platform/privacy/journalled-erasures.ts';
import { suppressedIds } from '../../platform/privacy/suppressions.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { plainDocument } from '../../shared/written/document.ts';
import { endSuppression, listSuppressions, type SuppressionView, setBlock } from './suppressions.ts';

type Options = {
  cpf?: string;
  end?: boolean;
  block?: boolean;
  unblock?: boolean;
  reason?: string;
  json?: boolean;
};

const day = (instant: string): string => dayInBrazil(new Date(instant));

const showSuppression = ({
  reference,
  startedAt,
  lastRunAt,
  endedAt,
  endedBy,
  blockedAt,
  returns,
}: SuppressionView): string => {
  const ended = endedAt ? `; suppression ended on ${day(endedAt)} by ${endedBy}` : '';
  const repeated = lastRunAt ? `, last repeated on ${day(lastRunAt)}` : '';
  const blocked = blockedAt ? `; blocked since ${day(blockedAt)}` : '';
  const lines = returns.map(({ place, outcome, records, lastAt, erasedAt }) => {
    const what =
      outcome === 'unchecked'
        ? 'written without the check'
        : `${plainCount(records, 'record')} ${outcome.replace('_', ' ')}`;
    const erased = erasedAt ? `; erased again on ${day(erasedAt)}` : '';
    return `${place}: ${what}, last on ${day(lastAt)}${erased}`;
  });

  const details = lines.length > 0 ? lines : ['nothing has arrived'];
  return [`${reference}: erasure run on ${day(startedAt)}${repeated}${blocked}${ended}`, ...details].join(
    '\n  ',
  );
};

/** `lastro suppression` */
export const suppressionCommand = async (
  context: CliContext,
  reference: string | undefined,
  options: Options,
): Promise<void> => {
  const { end = false, block = false, unblock = false, json } = options;
  const changesBlock = block || unblock;
  const cpf = options.cpf === undefined ? undefined : plainDocument(options.cpf);
  const reason = options.reason?.trim();
  const isFiltered = reference !== undefined || cpf !== undefined;
  if (cpf !== undefined && !isCpf(cpf))
    throw new ExpectedError('--cpf: expected eleven digits with valid check digits');
  if (!changesBlock && end !== Boolean(reason)) throw new ExpectedError('--end and --reason go together');
  if (changesBlock && !isFiltered)
    throw new ExpectedError('--block and --unblock need the reference of the erasure, or --cpf');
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
    if (block && !running)
      throw new ExpectedError(
        'that suppression has ended; to block the person, run `lastro erase CPF --reference REFERENCE --block`',
        1,
      );
    if (!(end || changesBlock) || !running) return found;
    if (another && cpf === undefined)
      throw new ExpectedError('that reference was used for several people; add --cpf');

    const actor = { by: localUser(), at: new Date(), reason: reason ?? '' };
    if (end) return [await endSuppression(journal, running.id, actor)];
    await setBlock(journal, running.id, block, actor);
    return listSuppressions(db, { id: running.id });
  });

  const hasStored = items.some(({ returns }) =>
    returns.some(({ outcome, erasedAt }) => outcome === 'stored' && !erasedAt),
  );
  const advice =
    block && hasStored
      ? ['A block does not remove rows that are stored already: repeat `lastro erase` for those.']
      : [];
  if (changesBlock && !block)
    advice.push(
      'Erased records still stay out, and so does a customer row under its old code. Other rows with an old code are stored, with a notice; see docs/desk/erasure.md.',
      'To store the customer row, give the person a new code in the source. To keep the old code, first remove their other erased records, such as old contracts, from the source; then run `lastro suppression REFERENCE --end --reason TEXT`, which admits every erased record that is still sent, and load again with --force.',
    );

  await writeOutput(
    context,
    json,
    { items },
    [...items.map(showSuppression), ...advice].join('\n') || 'Nobody was erased.',
  );
};
