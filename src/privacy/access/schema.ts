import { z } from 'zod';
import { reportSchema } from '../../reports/reports.ts';
import { summaryLineSchema } from '../summary-line.ts';

const held = z.array(z.unknown());

/** Response schema of the subject access report, which `answer.ts` builds. */
export const subjectReportSchema = z
  .object({
    subject: z.string().describe('The opaque id of the person.'),
    purpose: z.string(),
    generatedAt: z.string().describe('RFC 3339, UTC.'),
    currentOrders: held,
    archive: z.object({
      snapshotId: z.string().nullable(),
      orders: held,
      participantMetadata: held,
      participantEvents: held,
      skipped: reportSchema.shape.coverage.unwrap().shape.skipped,
    }),
    issuedReports: held.describe('Reports requested about the person, with requester and purpose.'),
    mandates: z.object({
      record: held.describe("The versions of the person's own record."),
      companies: held.describe("The person's entries in each version of a company."),
      namedByOthers: z.int().describe("Versions of other people's records that name the person."),
      documents: held,
    }),
    emails: held.describe('The stored e-mails to the person, without their text.'),
    creditDecisions: held.describe('Credit decisions that were requested with the person as `customer`.'),
    database: held.describe('Every database column that has the person, with its ground and retention.'),
    store: held.describe(
      'Folders of the object store with the CPF in a text, or with files of erased records.',
    ),
    lake: held.describe(
      "Every lake table that has the CPF or a linked code, with the person's rows if the table declares them.",
    ),
    unsearched: held
      .readonly()
      .optional()
      .describe('Lake tables with rows that have neither a CPF nor a link to one.'),
    unreadable: held
      .readonly()
      .optional()
      .describe('Lake tables that were not searched, because Lastro cannot read them.'),
    sharedCodes: held.readonly().optional().describe("The person's codes that are somebody else's too."),
    possibleRows: held
      .readonly()
      .optional()
      .describe(
        "Lake tables with rows that have the person's name or e-mail address, but nobody's CPF or code.",
      ),
    codeRows: held
      .readonly()
      .optional()
      .describe("Lake tables with one of the person's codes in a column that declares no link."),
    toDo: z
      .array(summaryLineSchema)
      .describe('The records that the answer is known to lack. It is complete only if this is empty.'),
    toCheck: z.array(summaryLineSchema).describe('What to look at before sending the answer.'),
    recipients: held.describe("The systems that were sent the person's data."),
    reads: held.describe('Who read or exported the records that name the person, newest first.'),
    notes: z.array(z.string()),
  })
  .meta({
    title: 'SubjectReport',
    examples: [
      {
        subject: 'pes_52bad18f74ad84fcefad',
        purpose: 'Pedido do titular 4711',
        generatedAt: '2026-11-22T12:00:00.000Z',
        currentOrders: [],
        archive: { snapshotId: null, orders: [], participantMetadata: [], participantEvents: [] },
        issuedReports: [],
        mandates: { record: [], companies: [], namedByOthers: 0, documents: [] },
        emails: [],
        creditDecisions: [],
        database: [],
        store: [],
        lake: [],
        toDo: [],
        toCheck: [],
        recipients: [],
        reads: [],
        notes: [],
      },
    ],
  });
