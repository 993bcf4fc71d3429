import { areasOnLegalHold } from '../archive/archive.ts';
import type { Lake, LakeErasure } from '../lake/lake.ts';
import type { MandateErasure } from '../mandates/mandates.ts';
import { filesOfPerson, type PersonsOrder } from '../orders/orders.ts';
import type { CliContext } from '../platform/cli/context.ts';
import { openJournal } from '../platform/journal/journal.ts';
import { requireCurrentDatabase } from '../platform/journal/state.ts';
import type { DatabaseFinding } from '../platform/privacy/search.ts';
import { recordAudit } from '../platform/security/audit.ts';
import type { ErasureRequest } from './contract.ts';
import { type Leftovers, leftoversOf } from './leftovers.ts';
import { openErasureJournal } from './replay.ts';
import { type Erased, eraseStage, identifySubject } from './stages.ts';

/** What `lastro erase --json` prints. */
export type PersonErased = Leftovers & {
  readonly dryRun: boolean;
  readonly desk: { readonly erased: readonly string[]; readonly kept: readonly PersonsOrder[] };
  readonly archive: Erased<'archive'>['archive'];
  readonly mandates: MandateErasure;
  readonly reports: readonly string[];
  readonly lake: LakeErasure;
  readonly database: readonly DatabaseFinding[];
};

/**
 * Erases a person from every place, and lists the data that remains. Safe to kill and to repeat.
 * @param request `client` is the person's client id in the archive
 */
export const erasePerson = async (
  context: CliContext,
  lake: Lake,
  request: Omit<ErasureRequest, 'at'> & { readonly client: string },
): Promise<PersonErased> => {
  const { cpf, reference, by, dryRun } = request;
  const [config, db] = [context.config(), await context.postgres()];
  const journal = openJournal(config, db, lake.store);
  await requireCurrentDatabase(journal);

  const { archive } = await eraseStage('archive', { ...request, context });

  const at = new Date();
  const heldAreas = await areasOnLegalHold(db);
  const isHeld = heldAreas.length > 0;
  const subject = await identifySubject(journal, { cpf, at });
  const erasure = { ...request, ...subject, at, config, lake, heldAreas, isHeld };

  const record = dryRun ? undefined : await openErasureJournal(journal, cpf);
  const { desk, mandates, reports } = await eraseStage('database', {
    ...erasure,
    reports: archive?.reports ?? [],
  });
  const files = await filesOfPerson(db, subject.personIds, desk.erased);
  const orders = desk.erased.map(({ orderId }) => orderId);
  await record?.({ reference, by, at, isHeld, heldAreas, orders, reports: [...reports] });

  const { lake: inLake } = await eraseStage('lake', erasure);
  for (const { table: resource, rows, files } of dryRun ? [] : inLake.erased)
    await recordAudit(db, { at, by, action: 'lake.erase', resource, detail: { reference, rows, files } });

  const { store, columns } = await eraseStage('rest', erasure);
  const leftovers = leftoversOf({ dryRun, isHeld, desk, files, mandates, lake: inLake, store, columns });

  return {
    dryRun,
    desk: { erased: orders, kept: desk.kept },
    archive,
    mandates,
    reports,
    lake: inLake,
    database: columns.found,
    ...leftovers,
  };
};
