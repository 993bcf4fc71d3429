import type { z } from 'zod';
import { distinctNotices } from '../shared/notice.ts';
import { hiddenDefaultNotices, type QueryNotice } from '../shared/wording/query-notices.ts';
import { fileName, type Report, verificationPath } from './report.ts';
import type { reportSchema } from './view-schema.ts';

/** A report as its owner sees it. */
export type ReportView = z.output<typeof reportSchema>;

const isoOrNull = (date: Date | null): string | null => date?.toISOString() ?? null;

/** Whether the report is completed and its file has not expired. */
export const isDownloadable = ({ status, expiresAt }: Report, now: Date): boolean =>
  status === 'completed' && expiresAt !== null && expiresAt > now;

const noticesOf = ({ request, file }: Report): QueryNotice[] =>
  distinctNotices([
    ...(request.query?.statements ?? []).flatMap(hiddenDefaultNotices),
    ...(file?.reads ?? []).flatMap(({ notices = [] }) => notices),
  ]);

export const reportView = (report: Report, now: Date): ReportView => {
  const { id, status, file, verificationCode: code } = report;
  const self = `/v1/reports/${id}`;
  const downloadable = isDownloadable(report, now);
  return {
    reportId: id,
    status: status === 'completed' && !downloadable ? 'expired' : status,
    purpose: report.purpose,
    request: report.request,
    unmasked: report.viewer.unmasked || (file?.reads ?? []).some(({ isGranted }) => isGranted),
    ...(file?.reads && { notices: noticesOf(report) }),
    progress: report.progress ?? { rows: null, expectedRows: null },
    failure: report.failure,
    rows: file?.rows ?? null,
    bytes: file?.bytes ?? null,
    sha256: file?.sha256 ?? null,
    contentType: file?.contentType ?? null,
    fileName: file && fileName(report),
    snapshotId: file?.snapshotId ?? null,
    coverage: file?.coverage ?? null,
    verification: file && { code, url: verificationPath(code) },
    reusedFrom: report.reusedFrom,
    createdAt: report.createdAt.toISOString(),
    startedAt: isoOrNull(report.startedAt),
    finishedAt: isoOrNull(report.finishedAt),
    expiresAt: isoOrNull(report.expiresAt),
    downloads: report.downloads,
    unread: (status === 'completed' || status === 'failed') && report.noticeReadAt === null,
    links: { self, download: downloadable ? `${self}/download` : null },
  };
};
