import { type CliContext, withOpened } from '../platform/cli/context.ts';
import { localUser } from '../platform/cli/local-user.ts';
import { workFolder } from '../platform/cli/temp-dir.ts';
import { ExpectedError } from '../platform/errors.ts';
import { Problem } from '../platform/http/problem.ts';
import { openCommandJobs } from '../platform/jobs/command-jobs.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { holderName } from '../platform/ledger/leases.ts';
import { openLog } from '../platform/log.ts';
import { mailQueue } from '../platform/messaging/mail.ts';
import { callbackProblem, webhookPolicy } from '../platform/messaging/webhooks.ts';
import { personIds } from '../platform/privacy/person-ids.ts';
import { publicUrl } from '../platform/public-url.ts';
import { installationSecret } from '../platform/security/installation-secrets.ts';
import { openConfiguredStore } from '../platform/store/configured-store.ts';
import { newId } from '../shared/ids.ts';
import { reportQueues } from './queues.ts';
import { openReportMaker, reportLimits } from './rendering/open-renderer.ts';
import type { Caller } from './requests/submit.ts';

/**
 * Returns the caller for CLI commands. The local user has the database credentials and therefore every right;
 * the audit trail records their name.
 */
export const operatorOf = (purpose?: string): Caller => ({
  principal: {
    clientId: 'terminal',
    subject: `local:${localUser()}`,
    scopes: new Set(['reports:read', 'reports:write', 'reports:unmasked', 'lake:read']),
    areas: new Set(['*']),
    clients: new Set<string>(),
  },
  requestId: newId('req', new Date()),
  origin: 'terminal',
  purpose,
});

/**
 * Opens the dependencies of a report command. The job system takes half a second to start, so it is opened
 * only if `addsJobs` is set.
 */
const openCommandDeps = async (context: CliContext, addsJobs: boolean) => {
  const config = context.config();
  const db = await context.postgres();
  const { store, close } = await openConfiguredStore(config);
  const log = openLog({ level: 'warn', service: 'report', destination: context.stderr });
  const jobs = addsJobs ? await openCommandJobs(context, [...reportQueues, mailQueue]) : undefined;
  const noJobs: Pick<Jobs, 'enqueue'> = {
    enqueue: async () => {
      throw new Error('this command cannot enqueue jobs');
    },
  };
  return {
    config,
    db,
    store,
    jobs: jobs ?? noJobs,
    maker: openReportMaker({ config, db, store }),
    clock: () => new Date(),
    limits: reportLimits(config),
    publicUrl: publicUrl(config),
    callbackProblem: (url: string) => callbackProblem(url, webhookPolicy(config)),
    sendsMail: config.SMTP_URL !== undefined,
    log,
    idOf: personIds(Buffer.from(await installationSecret(config, db, 'PERSON_ID_KEY'), 'hex')),
    holder: holderName('terminal'),
    workFolder: () => workFolder(config.LASTRO_HOME),
    close: async () => {
      await jobs?.close();
      await close();
    },
  };
};

/** The dependencies of the report commands. */
export type CommandDeps = Awaited<ReturnType<typeof openCommandDeps>>;

/**
 * Runs `work` with the command dependencies. An API `Problem` becomes a CLI error with its message and
 * violations, without a stack trace.
 */
export const withDeps = <T>(
  context: CliContext,
  { addsJobs }: { addsJobs: boolean },
  work: (deps: CommandDeps) => Promise<T>,
): Promise<T> =>
  withOpened(openCommandDeps(context, addsJobs), work).catch((error: unknown) => {
    if (!(error instanceof Problem)) throw error;
    const violations = (error.violations ?? []).map(
      ({ pointer, message }) => `\n  ${pointer || '/'}: ${message}`,
    );
    throw new ExpectedError(
      `${error.message}${violations.join('')}`,
      error.type === 'validation-failed' ? 2 : 1,
    );
  });
