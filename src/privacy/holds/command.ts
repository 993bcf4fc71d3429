import { changeArea, loadAreaCommands } from '../../archive/archive.ts';
import { openConfiguredLake, refreshHeldCodes, withLakeDeps } from '../../lake/lake.ts';
import { type CliContext, withOpened, write, writeOutput } from '../../platform/cli/context.ts';
import { localUser } from '../../platform/cli/local-user.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type Journal, openJournal } from '../../platform/journal/journal.ts';
import { DatabaseBehindError, isBehind } from '../../platform/journal/state.ts';
import { publishOrWarn } from '../../platform/journal/watch.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import {
  broadHoldScope,
  type Hold,
  type HoldKind,
  isOnParty,
  readHolds,
} from '../../platform/privacy/holds.ts';
import { messageOf } from '../../shared/errors.ts';
import { maskCpf } from '../../shared/mask.ts';
import { defineNotice } from '../../shared/notice.ts';
import { shellWord } from '../../shared/shell-word.ts';
import { counted } from '../../shared/wording/counted.ts';
import { readDocument } from '../../shared/written/document.ts';
import type { Installation } from '../contract.ts';
import { erasuresLeftBy, type IncompleteErasure } from '../receipt/receipts.ts';
import { addClientIds, placeHold, releaseHold } from './holds.ts';
import { countOrders, isOnlyContract, type Match, matchOf, ordersOfContract } from './matches.ts';

export type HoldOptions = {
  reason?: string;
  release?: boolean;
  narrow?: boolean;
  client?: string[];
  withoutClient?: boolean;
  kind?: 'order' | 'contract' | 'area';
  dryRun?: boolean;
  json?: boolean;
};

/** What an id names, with the holds on it. `kind` is undefined if nothing known has that id. */
type Target = { kind: HoldKind | undefined; subject: string; holds: Hold[] };

/** An id is tried as that of a hold, an area or an order, then as a CPF or CNPJ, and last as a contract number. */
const findTarget = async (site: Installation, id: string, options: HoldOptions): Promise<Target> => {
  const inForce = await readHolds(site.db);
  const byId = inForce.find((hold) => hold.id === id && (options.kind ?? hold.kind) === hold.kind);
  if (byId) {
    return { kind: byId.kind, subject: byId.subject, holds: [byId] };
  }

  // An order's or an area's id may happen to be a valid CPF.
  const known = options.kind ?? (await (await loadAreaCommands()).kindOfId(site, id));
  const document = known === undefined ? readDocument(id) : undefined;
  const subject = document ?? id;
  const holds = inForce.filter((hold) => hold.subject === subject && (known ?? hold.kind) === hold.kind);
  const isPlacing = options.reason !== undefined;

  if (document !== undefined) {
    const earlier = holds.find(({ kind }) => !isPlacing || kind !== 'contract');
    const kind = earlier?.kind ?? (document.length === 11 ? 'person' : 'company');
    return { kind, subject, holds: isPlacing ? holds.filter((hold) => hold.kind === kind) : holds };
  }

  // An earlier hold may have taken the contract number for the id of an order.
  const mayBeContract = known === undefined && (isPlacing || holds.length === 0);
  if (mayBeContract && countOrders(await ordersOfContract(site, id)) > 0) {
    return { kind: 'contract', subject, holds: holds.filter(({ kind }) => kind === 'contract') };
  }
  return { kind: known ?? holds[0]?.kind, subject, holds };
};

export const holdText = ({ id, kind, subject, since, reason }: Hold): string =>
  `${id}  ${kind} ${kind === 'person' ? maskCpf(subject) : subject}  since ${since.toISOString().slice(0, 10)}: ${reason}`;

/** The holds as `--json` prints them, and as lines of text. Without `site`, it does not say what they match. */
const describeHolds = async (
  site: Installation | undefined,
  inForce: readonly Hold[],
): Promise<{ holds: (Hold & { matchesNothing: boolean })[]; lines: string[] }> => {
  const holds = [];
  const lines: string[] = [];

  for (const hold of inForce) {
    const { matchesNothing, text }: Match = site ? await matchOf(site, hold) : { matchesNothing: false };
    holds.push({ ...hold, matchesNothing });
    lines.push(
      holdText(hold),
      ...(text === undefined ? [] : [`  ${text}`]),
      ...(hold.isBroad ? [`  broad: it also keeps ${broadHoldScope}; --narrow ends that`] : []),
    );
  }
  return { holds, lines };
};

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

const place = async (
  site: Installation,
  journal: Journal,
  { kind, subject, holds }: Target,
  { reason, dryRun }: HoldOptions & { reason: string },
): Promise<void> => {
  if (kind === undefined) {
    throw new ExpectedError(
      'nothing was changed: that is no valid CPF or CNPJ, and no order, contract or area has that id. To hold one that has not arrived yet, or is only in DynamoDB, add --kind order, --kind contract or --kind area',
    );
  }
  if (reason.trim() === '') {
    throw new ExpectedError('--reason: expected a text, such as the number of the lawsuit');
  }
  if (kind === 'area' && holds.some((hold) => hold.reason !== reason)) {
    throw new ExpectedError(
      `nothing was changed: an area takes one hold, and ${subject} has one. Hold the disputed orders, companies or people instead`,
      1,
    );
  }
  if (await isOnlyContract(site, { kind, subject })) {
    throw new ExpectedError(
      `nothing was changed: that is a contract number, and no ${kind} has it as its id. Run \`lastro hold ${shellWord(subject)} --kind contract --reason TEXT\``,
    );
  }
  if (dryRun || holds.some((hold) => hold.reason === reason)) {
    return;
  }

  const [by, at] = [`terminal:${localUser()}`, new Date()];
  if (kind === 'area') {
    await transaction(journal.db, (tx) => changeArea(tx, subject, { hold: { reason } }, { by, now: at }));
    return;
  }

  const archived = kind === 'contract' ? (await ordersOfContract(site, subject)).archived : null;
  await placeHold(journal, { kind, subject, reason, orderIds: archived ?? [] }, { by, at });
};

/** The client ids that the options state, or undefined if they say nothing about them. */
const statedClientIds = ({ client, withoutClient }: HoldOptions): string[] | undefined =>
  withoutClient ? [] : client;

const checkClientIds = (target: Target, clientIds: readonly string[], { reason }: HoldOptions): void => {
  if (!isOnParty(target)) {
    throw new ExpectedError('nothing was changed: only a hold on a CPF or CNPJ has client ids');
  }
  if (clientIds.includes('')) {
    throw new ExpectedError('--client: expected an id, as the archived orders have it');
  }
  if (reason === undefined && target.holds.length === 0) {
    throw new ExpectedError(
      'nothing was changed: it is under no legal hold; add --reason TEXT to place one',
      1,
    );
  }
  if (clientIds.length === 0 && target.holds.some((hold) => hold.clientIds?.length)) {
    throw new ExpectedError(
      'nothing was changed: the hold has client ids, and keeps them until it is lifted',
      1,
    );
  }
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

/** What a dry run would hold, if there is something to say about it. */
const forecastText = async (site: Installation, { kind, subject }: Target): Promise<string[]> => {
  const match = kind && (await matchOf(site, { kind, subject }));
  return match?.text ? [`A hold on this ${kind} ${match.text}.`] : [];
};

const changeHolds = async (
  context: CliContext,
  site: Installation,
  target: Target,
  options: HoldOptions,
): Promise<void> => {
  const { reason, dryRun, json } = options;
  const journal = openJournal(site.config, site.db, site.lake.store);
  if (reason !== undefined && options.release)
    throw new ExpectedError('expected --reason or --release, found both');
  const clientIds = statedClientIds(options);
  if (clientIds) {
    checkClientIds(target, clientIds, options);
  }

  const isChange = reason !== undefined || options.release || options.narrow || clientIds !== undefined;
  // If the object store is unavailable, the check is skipped, so that a hold can still be placed.
  if (isChange && (await isBehind(journal).catch(() => false))) throw new DatabaseBehindError();

  if (reason !== undefined) await place(site, journal, target, { reason, dryRun });
  if (clientIds && target.kind && !dryRun) {
    const actor = { by: `terminal:${localUser()}`, at: new Date() };
    await addClientIds(journal, { kind: target.kind, subject: target.subject, clientIds }, actor);
  }
  const released = options.release ? await release(journal, target, dryRun) : null;
  const narrowed = options.narrow ? await narrow(journal, target, dryRun) : null;
  if (isChange && !dryRun) await publishOrWarn(context);

  const inForce = (await readHolds(journal.db)).filter(
    ({ kind, subject }) => kind === target.kind && subject === target.subject,
  );
  const { holds, lines: holdLines } = await describeHolds(site, inForce);
  const reduced = released ?? narrowed;
  const incompleteErasures = reduced ? await erasuresLeftBy(journal.db, reduced.id) : [];
  const lines = [
    ...(released && !dryRun ? [`lifted  ${holdText(released)}`] : []),
    ...holdLines,
    ...(dryRun && reason !== undefined && holds.length === 0 ? await forecastText(site, target) : []),
    ...(narrowed && !dryRun ? ["It keeps only the area's own records."] : []),
    ...(holds.length === 0 && !isChange
      ? ['It has no legal hold of its own; --reason TEXT places one.']
      : []),
    ...incompleteText(incompleteErasures),
    ...(dryRun ? ['Dry run: nothing was changed.'] : []),
  ];
  await writeOutput(context, json, { holds, released, incompleteErasures }, lines.join('\n'));
};

const matchesNotShownNotice = defineNotice({
  code: 'privacy.matches_not_shown',
  harmlessBecause: 'The holds are in force, and only the listing is shorter.',
  message: ({ cause }: { cause: string }) => `what the holds match is not shown: ${cause}`,
});

/** The holds are in PostgreSQL, so they are listed even if the object store cannot be opened. */
const listHolds = async (context: CliContext, { json }: HoldOptions): Promise<void> => {
  const [config, db] = [context.config(), await context.postgres()];
  const inForce = await readHolds(db);

  const { holds, lines } = await withOpened(openConfiguredLake({ config, pool: db }), ({ lake }) =>
    describeHolds({ config, db, lake }, inForce),
  ).catch(async (error: unknown) => {
    await write(context.stderr, `warning: ${matchesNotShownNotice({ cause: messageOf(error) }).message}\n`);
    return describeHolds(undefined, inForce);
  });

  await writeOutput(context, json, { holds }, lines.join('\n') || 'No legal holds.');
};

const heldCodesPendingNotice = defineNotice({
  code: 'privacy.held_codes_pending',
  harmlessBecause: 'The hold is stored and in force, and its codes are read again later.',
  message: ({ cause }: { cause: string }) => `its codes in the lake could not be read yet: ${cause}`,
});

/** Implements `lastro hold`. */
export const holdCommand = async (
  context: CliContext,
  id: string | undefined,
  options: HoldOptions,
): Promise<void> => {
  const [config, db] = [context.config(), await context.postgres()];
  if (id === undefined) {
    if (options.reason !== undefined || options.release || options.narrow || statedClientIds(options)) {
      throw new ExpectedError("expected an order's id, a contract number, a CNPJ, a CPF or an area's id");
    }
    return listHolds(context, options);
  }

  await withOpened(openConfiguredLake({ config, pool: db }), async ({ lake }) => {
    const site = { config, db, lake };
    const target = await findTarget(site, id, options);
    await changeHolds(context, site, target, options);

    // Look up the identifiers, such as customer numbers, of the person or company under legal hold. A failure is only a
    // warning: the hold is already active, and the lookup is repeated whenever a linked table changes.
    if (options.reason !== undefined && !options.dryRun && isOnParty(target))
      await withLakeDeps({ config, pool: db, lake }, async (deps) =>
        refreshHeldCodes(deps, await readHolds(db)),
      ).catch((error: unknown) =>
        write(context.stderr, `warning: ${heldCodesPendingNotice({ cause: messageOf(error) }).message}\n`),
      );
  });
};
