export {
  blankReportsOnPerson,
  expireReports,
  reportsOnPerson,
  reportsThatMayContain,
} from './affected-reports.ts';
export type { ReportMaker } from './contract.ts';
export { removeEndedReportFiles } from './erased-reports.ts';
export { reportKinds } from './kinds/kinds.ts';
export { openReportMaker, reportLimits } from './rendering/open-renderer.ts';
export { produceReport } from './rendering/render.ts';
export { replayDeletedSchedules } from './requests/deleted-schedules.ts';
export { liveReports } from './requests/live.ts';
export { parseReportRequest } from './requests/parse.ts';
