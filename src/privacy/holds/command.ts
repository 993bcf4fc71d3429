import { changeArea, loadAreaCommands } from '../../archive/archive.ts';
import { type Lake, openConfiguredLake, refreshHeldCodes, withLakeDeps } from '../../lake/lake.ts';
import { type CliContext, withOpened, write, writeOutput } from '../../platform/cli/context.ts';
import { localUser } from '../../platform/cli/local-user.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type Journal, openJournal } from '../../platform/journal/journal.ts';
import { DatabaseBehindError, isBehind } from '../../platform/journal/state.ts';
import { publishOrWarn } from '../../platform/journal/watch.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { broadHoldScope, type Hold, type HoldKind, readHolds } from '../../platform/privacy/holds.ts';
import { messageOf } from '../../shared/errors.ts';
import { maskCpf } from '../../shared/mask.ts';
import { shellWord } from '../../shared/shell-word.ts';
import { counted } from '../../shared/wording/counted.ts';
import { readDocument } from '../../shared/written/document.ts';
import { erasuresLeftBy, type IncompleteErasure } from '../receipt/receipts.ts';
import { placeHold, releaseHold } from './holds.ts';

export type HoldOptions = {
  reason?: string;
  release?: boolean;
  narrow?: boolean;
  kind?: 'order' | 'area';
  dryRun?: boolean;
  json?: boolean;
};

/** What an id names, with the holds on it. `kind` is undefined if nothing known has that id. */
type Target = { kind: HoldKind | undefined; subject: string; holds: Hold[] };

const findTarget = async (deps: { db: Db; lake: Lake }, id: string, given?: HoldKind): Promise<Target> => {
  const inForce = await readHolds(deps.db);
  const byId = inForce.find((hold) => hold.id === id && (given ?? hold.kind) === hold.kind);
  if (byId) return { kind: byId.kind, subject: byId.subject, holds: [byId] };

  // An order's or an area's id may happen to be a valid CPF.
  const document = readDocument(id);
  const known = given ?? (await (await loadAreaCommands()).kindOfId(deps, id));
  const subject = known === undefined ? (document ?? id) : id;
  const holds = inForce.filter((hold) => hold.subject === subject && (known ?? hold.kind) === hold.kind);
  const documentKind = document?.length === 11 ? 'person' : 'company';

  return {
    kind: known ?? holds[0]?.kind ?? (document === undefined ? undefined : documentKind),
    subject,
    holds,
  };
};

export const holdText = ({ id, kind, subject, since, reason }: Hold): string =>
  `${id}  ${kind} ${kind === 'person' ? maskCpf(subject) : subject}  since ${since.toISOString().slice(0, 10)}: ${reason}`;

const inForceText = (hold: Hold): string[] => [
  holdText(hold),
  ...(hold.isBroad ? [`  broad: it also keeps ${broadHoldScope}; --narrow ends that`] : []),
];

const eraseAgainText = ({ reference, erasedAt, since }: IncompleteErasure): string => {
  const caution =
    since === 'new_records'
      ? '; new records have arrived, so first check that the person has not come back'
      : '';
  return `  lastro erase CPF --reference ${shellWord(reference)}   # last run on ${erasedAt.toISOString().slice(0, 10)}${caution}`;
};

const returnedText = ({ reference }: IncompleteErasure): string =>
  `The hold had left ${reference} incomplete, but the person has come back since. Erasing them again would remove their new records too; \`lastro report erasure ${shellWord(reference)}\` lists what was kept.`;

const incompleteText = (erasures: readonly IncompleteErasure[]): string[] => {
  const { due = [], returned = [] } = Object.groupBy(erasures, ({ since }) =>
    since === 'returned' ? since : 'due',
  );
  const heading = `The hold had left ${counted(due.length, 'erasure')} incomplete. Find each CPF in your register, and run:`;

  return [...(due.length > 0 ? [heading] : []), ...due.map(eraseAgainText), ...returned.map(returnedText)];
};

const place = async (journal: Journal, { kind, subject, holds }: Target, reason: string, dryRun = false) => {
  if (kind === undefined)
    throw new ExpectedError(
      'nothing was changed: that is no valid CPF or CNPJ, and no order or area has that id. To hold one that has not arrived yet, add --kind order or --kind area',
    );
  if (reason.trim() === '')
    throw new ExpectedError('--reason: expected a text, such as the number of the lawsuit');
  if (kind === 'area' && holds.some((hold) => hold.reason !== reason))
    throw new ExpectedError(
      `nothing was changed: an area takes one hold, and ${subject} has one. Hold the disputed orders, companies or people instead`,
      1,
    );
  if (dryRun || holds.some((hold) => hold.reason === reason)) return;

  const [by, at] = [`terminal:${localUser()}`, new Date()];
  if (kind !== 'area') return placeHold(journal, { kind, subject, reason }, { by, at });
  await transaction(journal.db, (tx) => changeArea(tx, subject, { hold: { reason } }, { by, now: at }));
};

const release = async (journal: Journal, { holds }: Target, dryRun = false): Promise<Hold> => {
  const [hold] = holds;
  if (!hold)
    throw new ExpectedError('nothing was changed: it is under no legal hold; `lastro hold` lists them', 1);
  if (holds.length > 1)
    throw new ExpectedError(
      `nothing was changed: it is under ${holds.length} holds. Lift one with \`lastro hold ID --release\`:\n${holds.map(holdText).join('\n')}`,
      1,
    );
  if (dryRun) return hold;

  const [by, at] = [`terminal:${localUser()}`, new Date()];
  if (hold.kind === 'area')
    await transaction(journal.db, (tx) => changeArea(tx, hold.id, { hold: null }, { by, now: at }));
  else await releaseHold(journal, hold, { by, at });
  return hold;
};

const narrow = async (journal: Journal, { kind, holds: [hold] }: Target, dryRun = false): Promise<Hold> => {
  if (kind !== 'area' || !hold)
    throw new ExpectedError(
      'nothing was changed: --narrow takes an area under a legal hold; `lastro hold` lists them',
      1,
    );

  const actor = { by: `terminal:${localUser()}`, now: new Date() };
  if (hold.isBroad && !dryRun)
    await transaction(journal.db, (tx) => changeArea(tx, hold.id, { narrowsHold: true }, actor));
  return hold;
};

const changeHolds = async (context: CliContext, journal: Journal, target: Target, options: HoldOptions) => {
  const { reason, dryRun, json } = options;
  if (reason !== undefined && options.release)
    throw new ExpectedError('expected --reason or --release, found both');
  const isChange = reason !== undefined || options.release || options.narrow;
  // If the object store is unavailable, the check is skipped, so that a hold can still be placed.
  if (isChange && (await isBehind(journal).catch(() => false))) throw new DatabaseBehindError();

  if (reason !== undefined) await place(journal, target, reason, dryRun);
  const released = options.release ? await release(journal, target, dryRun) : null;
  const narrowed = options.narrow ? await narrow(journal, target, dryRun) : null;
  if (isChange && !dryRun) await publishOrWarn(context);

  const holds = (await readHolds(journal.db)).filter(
    ({ kind, subject }) => kind === target.kind && subject === target.subject,
  );
  const reduced = released ?? narrowed;
  const incompleteErasures = reduced ? await erasuresLeftBy(journal.db, reduced.id) : [];
  const lines = [
    ...(released && !dryRun ? [`lifted  ${holdText(released)}`] : []),
    ...holds.flatMap(inForceText),
    ...(narrowed && !dryRun ? ["It keeps only the area's own records."] : []),
    ...(holds.length === 0 && !isChange
      ? ['It has no legal hold of its own; --reason TEXT places one.']
      : []),
    ...incompleteText(incompleteErasures),
    ...(dryRun ? ['Dry run: nothing was changed.'] : []),
  ];
  await writeOutput(context, json, { holds, released, incompleteErasures }, lines.join('\n'));
};

/** Implements `lastro hold`. */
export const holdCommand = async (
  context: CliContext,
  id: string | undefined,
  options: HoldOptions,
): Promise<void> => {
  const [config, db] = [context.config(), await context.postgres()];
  if (id === undefined) {
    if (options.reason !== undefined || options.release || options.narrow)
      throw new ExpectedError("expected an order's id, a CNPJ, a CPF or an area's id");
    const holds = await readHolds(db);
    return writeOutput(
      context,
      options.json,
      { holds },
      holds.flatMap(inForceText).join('\n') || 'No legal holds.',
    );
  }

  await withOpened(openConfiguredLake({ config, pool: db }), async ({ lake }) => {
    const target = await findTarget({ db, lake }, id, options.kind);
    await changeHolds(context, openJournal(config, db, lake.store), target, options);

    // Look up the identifiers, such as customer numbers, of the person or company under legal hold. A failure is only a
    // warning: the hold is already active, and the lookup is repeated whenever a linked table changes.
    if (
      options.reason !== undefined &&
      !options.dryRun &&
      (target.kind === 'person' || target.kind === 'company')
    )
      await withLakeDeps({ config, pool: db, lake }, async (deps) =>
        refreshHeldCodes(deps, await readHolds(db)),
      ).catch((error: unknown) =>
        write(context.stderr, `warning: its codes in the lake could not be read yet: ${messageOf(error)}\n`),
      );
  });
};

/** Implements `lastro archive hold`, which prints an area's archive rules and takes an unknown id for an area's. */
export const areaHoldCommand = async (
  context: CliContext,
  id: string,
  options: HoldOptions,
): Promise<void> => {
  const [config, db] = [context.config(), await context.postgres()];
  const { kind = 'area', holds } = await withOpened(openConfiguredLake({ config, pool: db }), ({ lake }) =>
    findTarget({ db, lake }, id),
  );
  if (kind !== 'area' && (options.reason !== undefined || holds.length > 0))
    throw new ExpectedError(
      `nothing was changed: this command takes an area's id. For this ${kind}, run \`lastro hold\` with the same arguments`,
    );

  await (await loadAreaCommands()).holdCommand(context, id, options);
  const incomplete = options.release ? incompleteText(await erasuresLeftBy(db, id)) : [];
  await write(context.stderr, incomplete.map((line) => `${line}\n`).join(''));
};
