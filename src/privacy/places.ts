import { checkReplicas, copyPurger, eraseArchived, loadOrderDetails } from '../archive/archive.ts';
import { searchMembers } from '../consorcio/consorcio.ts';
import {
  builtInTables,
  eraseFromLake,
  type LakeErasure,
  linkGraph,
  readLakeInventory,
  searchLake,
  sourceGroundsOf,
  withLakeDeps,
} from '../lake/lake.ts';
import { eraseFromMandates, mandatesOfPerson } from '../mandates/mandates.ts';
import { eraseTrainingKeys } from '../models/models.ts';
import {
  eraseOrders,
  eraseOrphanedMessages,
  eraseStoredMessages,
  filesOfPerson,
  rememberFiles,
} from '../orders/orders.ts';
import { readCatalogue } from '../platform/privacy/catalogue.ts';
import { type Redactions, redactMentions } from '../platform/privacy/redact.ts';
import { searchDatabase, searchStore } from '../platform/privacy/search.ts';
import { eraseFromPublications, publicationsOf } from '../publish/publish.ts';
import {
  blankReportsOnPerson,
  expireQueryResults,
  expireReports,
  removeEndedReportFiles,
  reportsOnPerson,
  reportsThatMayContain,
} from '../reports/reports.ts';
import type { Earlier, Installation, Place, StageInputs } from './contract.ts';
import { creditDecisions, issuedReports, ordersOf } from './database-records.ts';
import { erasureRules } from './erasure-rules.ts';
import { eraseMail, listMail } from './mail.ts';

type PlaceIn<Stage extends keyof StageInputs> = Place<StageInputs[Stage]>;

const archive = {
  find: async ({ archivedRows, db, lake, cpf }) => {
    const orders = await archivedRows('client-orders', 'clientId', false);
    const metadata = await archivedRows('participant-metadata', 'participantId', true);
    const events = await archivedRows('participant-events', 'participantId', true);

    const rows = orders.rows as { ordem_id: string }[];
    const { readOrderDetails } = await loadOrderDetails();
    const details = await readOrderDetails({ db, lake }, cpf, new Set(rows.map((row) => row.ordem_id)));

    return {
      archive: {
        /** The version of the archive that was read; null where there is none yet. */
        snapshotId: orders.snapshotId,
        orders: rows.map((row): unknown => ({ ...row, ...details.get(row.ordem_id) })),
        participantMetadata: metadata.rows,
        participantEvents: events.rows,
        ...(orders.skipped && { skipped: orders.skipped }),
      },
    };
  },
  erase: ({ context, client, cpf, reference, dryRun }) =>
    eraseArchived(
      context,
      { client, mention: [cpf], reference, dryRun, isPartial: true },
      reportsThatMayContain,
    ),
} satisfies PlaceIn<'archive'>;

const reports = {
  find: async ({ db, cpf, personIds: [personId = ''] }) => ({
    issuedReports: await issuedReports(db, cpf, personId),
  }),
  erase: async ({ db, cpf, orders, reports: known, at, dryRun }) => {
    const found = [...(await reportsOnPerson(db, cpf)), ...(await reportsThatMayContain(db, orders))];
    const ids: readonly string[] = [...new Set([...found, ...known])];

    if (!dryRun) await expireReports(db, ids, at);
    return ids;
  },
} satisfies PlaceIn<'database'>;

const placesOf = ({ work, columns }: Redactions): string[] => [
  ...work.map(({ kind, id, owner }) => `${kind} ${id} of ${owner}`),
  ...columns.map(({ table, column }) => `${table}.${column}`),
];

/** Reasons, purposes and other text that people typed. `columns` finds it. */
const freeText = {
  find: async () => ({}),
  erase: async (erasure): Promise<Redactions & { toCheck: string[] }> => {
    const { db, cpf, possibleAliases = [] } = erasure;
    if (erasure.isHeld) return { work: [], columns: [], toCheck: [] };

    const { kept } = await eraseFromMandates(db, cpf, { ...erasure, dryRun: true });
    if (!erasure.dryRun) await blankReportsOnPerson(db, cpf);
    const except = kept.length > 0 ? ['mandates'] : [];
    const done = await redactMentions(db, erasure, except);
    if (possibleAliases.length === 0) return { ...done, toCheck: [] };

    const doubtful = await redactMentions(db, { ...erasure, aliases: possibleAliases, dryRun: true }, except);
    // A dry run finds again what it would have replaced.
    const listed = erasure.dryRun ? placesOf(done) : [];
    return { ...done, toCheck: placesOf(doubtful).filter((place) => !listed.includes(place)) };
  },
} satisfies PlaceIn<'database'>;

const mail = {
  find: async ({ db, mails }) => ({ emails: await listMail(db, mails) }),
  erase: eraseMail,
} satisfies PlaceIn<'database'>;

const desk = {
  find: async ({ db, lake: { store }, cpf, orders, personIds }) => ({
    currentOrders: await ordersOf({ db, store }, cpf, orders, personIds),
  }),
  erase: async ({ db, cpf, personIds: [personId = ''], orders, by, at, reference, dryRun, personHold }) => {
    const erased = orders.filter(({ kept }) => kept === null);
    if (!dryRun) {
      await rememberFiles(db, personId, erased);
      await eraseOrders(db, erased, { by, at, reference });
      if (!personHold) await eraseOrphanedMessages(db, cpf, at);
    }

    return { erased, kept: orders.filter(({ kept }) => kept !== null) };
  },
} satisfies PlaceIn<'database'>;

const mandates = {
  find: async ({ db, cpf }) => ({ mandates: await mandatesOfPerson(db, cpf) }),
  erase: ({ db, cpf, personIds: [personId = ''], by, at, reference, dryRun, isHeld, suppressed }) =>
    eraseFromMandates(db, cpf, { suppressed, by, at, reference, dryRun, isHeld, personId }),
} satisfies PlaceIn<'database'>;

/** Imports the pipelines lazily, so that the API, which also imports this file, does not load them at start-up. */
const loadPipelines = () => import('../pipelines/pipelines.ts');

/** Returns a predicate for whether a table may be about people. It is false for pipelines' tables of public data. */
const aboutPeople = async (): Promise<(table: string) => boolean> => {
  const impersonal = await (await loadPipelines()).impersonalTables();
  return (table) => !impersonal.includes(table);
};

type Doubtful = Pick<LakeErasure, 'possibleRows' | 'codeRows'>;

/** Drops the matches in public data, where a town may have the person's name. */
const doubtfulAmong = (found: Doubtful, mayBePersonal: (table: string) => boolean): Doubtful => {
  const possibleRows = found.possibleRows?.filter(({ table }) => mayBePersonal(table)) ?? [];
  const codeRows = found.codeRows?.filter(({ table }) => mayBePersonal(table)) ?? [];
  return { ...(possibleRows.length > 0 && { possibleRows }), ...(codeRows.length > 0 && { codeRows }) };
};

const lake = {
  list: ({ config, db: pool, lake }) =>
    withLakeDeps({ config, pool, lake }, async (deps) => {
      const tables = await readLakeInventory(deps);
      const graph = linkGraph(deps.policies, tables);
      const personal = tables.filter(({ isPersonal }) => isPersonal);
      const builtIn = await builtInTables();

      return {
        otherTables: tables.flatMap(({ name, isPersonal }) =>
          isPersonal || builtIn.has(name) ? [] : [name],
        ),
        lake: personal.map((each) => ({
          table: each.name,
          policy: each.policy,
          undeclared: each.undeclared,
          sourceGrounds: sourceGroundsOf(graph, each),
          ...erasureRules(graph, each),
        })),
      };
    }),
  find: async ({ config, db: pool, lake, cpf, codes, personIds, namesAndEmails }) => {
    const found = await withLakeDeps({ config, pool, lake }, (deps) =>
      searchLake(deps, { cpf, codes, personIds, namesAndEmails }),
    );
    const mayBePersonal = await aboutPeople();
    return {
      lake: found.holdings,
      unsearched: found.unsearched.filter(({ table }) => mayBePersonal(table)),
      ...(found.unreadable && { unreadable: found.unreadable }),
      sharedCodes: found.sharedCodes,
      ...doubtfulAmong(found, mayBePersonal),
    };
  },
  erase: async ({ config, db, lake, ...request }) => {
    const captures = (await loadPipelines()).captureIndex(db);
    const { possibleRows, codeRows, ...erased } = await withLakeDeps({ config, pool: db, lake }, (deps) =>
      eraseFromLake(deps, {
        ...request,
        captures,
        quarantinedDateSql: async (...column) =>
          (await import('../load/load.ts')).quarantinedDateSql(deps, ...column),
      }),
    );
    const mayBePersonal = await aboutPeople();
    const tables = {
      ...erased,
      ...doubtfulAmong({ possibleRows, codeRows }, mayBePersonal),
      unlinked: erased.unlinked.filter(mayBePersonal),
      unsearched: erased.unsearched.filter(({ table }) => mayBePersonal(table)),
    };

    return { tables, queryResults: await expireQueryResults({ db, lake }, tables, request) };
  },
} satisfies PlaceIn<'lake'>;

/** Hashes of the keys of rows that credit models were trained on. `lake` finds those rows. */
const trainingKeys = {
  find: async () => ({}),
  erase: ({ config, db: pool, lake, dryRun }) => eraseTrainingKeys({ config, pool, lake }, { dryRun }),
} satisfies PlaceIn<'lake'>;

const copiesOfTables = async (installation: Installation, { lake = [] }: Earlier) => {
  const tables = lake.map(({ table }) => table);
  return { publications: await publicationsOf(installation, tables) };
};

/** Copies of lake tables in other databases. `lake` finds their rows; erasing makes their refresh due. */
const publications = {
  list: copiesOfTables,
  find: copiesOfTables,
  erase: ({ personIds: [personId = ''], orders, inLake, dryRun, ...deps }) => {
    const hasErasedOrders = orders.some(({ kept }) => kept === null);
    return eraseFromPublications(deps, { personId, inLake, hasErasedOrders, dryRun });
  },
} satisfies PlaceIn<'rest'>;

/** Objects outside the lake's tables. Erasing returns the folders that still mention the person. */
const store = {
  find: async ({ db, lake, cpf, personIds }) => {
    const { released, shared } = await filesOfPerson(db, personIds);
    const files = {
      folder: 'mandates/documents/',
      objects: released + shared,
      retention: 'A day after nothing else has the file',
    };

    return { store: [...(await searchStore(lake.store, cpf)), ...(files.objects > 0 ? [files] : [])] };
  },
  erase: async ({ config, db, lake: { store }, cpf, at, dryRun, personHold }) => {
    if (!dryRun) {
      const prefixes = [
        await removeEndedReportFiles(db, store, at),
        ...(personHold ? [] : [await eraseStoredMessages(db, store, cpf)]),
      ];
      await copyPurger(config, store)(prefixes);
    }

    return searchStore(store, cpf);
  },
} satisfies PlaceIn<'rest'>;

/** The bucket's replicas, which have the same data as the store. Erasing returns what to do if one was not reached. */
const replicas = {
  find: async () => ({}),
  erase: ({ config }) => checkReplicas(config),
} satisfies PlaceIn<'rest'>;

/**
 * Every column of the personal data catalogue, and the consórcio database, which Lastro only reads. Erasing
 * returns the columns that still mention the person.
 */
const columns = {
  list: async () => ({ activities: readCatalogue() }),
  find: async ({ db, config, personIds, ...person }) => ({
    creditDecisions: await creditDecisions(db, personIds),
    database: [
      ...(await searchDatabase(db, person, personIds)),
      ...(await searchMembers(db, config.CONSORCIO_URL, person.cpf)),
    ],
  }),
  erase: async ({ db, config, personIds, ...person }) => {
    // If the consórcio database cannot be read, the rest of the result is still reported.
    const members = await searchMembers(db, config.CONSORCIO_URL, person.cpf).catch(() => undefined);
    const found = [...(await searchDatabase(db, person, personIds)), ...(members ?? [])];

    return { found, wereMembersSearched: members !== undefined };
  },
} satisfies PlaceIn<'rest'>;

/**
 * Every place that holds personal data, in the order of erasure. An erasure, its dry run, its replay after a
 * restore, the answer to an access request, the record of processing and `doctor` all go through this list.
 *
 * To add one, give it `find` and `erase` (see `Place`), and name it in its stage. If `isHeld` is set it erases nothing;
 * `platform/privacy/holds.ts` has the conditions for holds on orders and companies.
 */
export const places = {
  // First, because it can refuse to start, and is completed by running it again. It has its own journal.
  archive: { archive },
  // Free text precedes the orders and mandates. They hold the names to search for, so a rerun after a kill
  // could not find the mentions without them. So does mail, which is found by their addresses.
  database: { reports, freeText, mail, desk, mandates },
  // Only after the erasure is in the recovery journal, so that a restore cannot partly undo it.
  lake: { lake, trainingKeys },
  // A restore does not bring these back, so they are not replayed.
  rest: { publications, store, replicas, columns },
} satisfies { [Stage in keyof StageInputs]: Record<string, PlaceIn<Stage>> };
