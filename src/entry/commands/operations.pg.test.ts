import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type Desk, eventually, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { transactionsOver } from '../../../test/services/builders/visibility.ts';
import { assemblyQueue } from '../../orders/queues.ts';
import type { RegisterCommands } from '../../platform/cli/context.ts';
import type { DeadJob, QueueOverview } from '../../platform/jobs/jobs.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { sealAudit } from '../../platform/security/audit.ts';
import { registerAudit, registerJobs } from './operations.ts';

let desk: Desk;

beforeAll(async () => {
  desk = await openDesk();
});
afterAll(() => desk.close());

const run = async (register: RegisterCommands, ...args: string[]): Promise<string> => {
  const env = { DATABASE_URL: desk.databaseUrl, LASTRO_HOME: desk.home };
  return (await runCommand(register, args, { pool: desk.db, env })).stdout;
};
const json = async <T>(register: RegisterCommands, ...args: string[]): Promise<T> =>
  JSON.parse(await run(register, ...args, '--json')) as T;

describe('lastro jobs', () => {
  it('shows queue depths and dead jobs with their errors, and redrives a dead job', async () => {
    const lost = { orderKey: 'ord_00000000000000000000000000', requestId: 'req_test', attempt: 0 };
    await transaction(desk.db, (tx) => desk.parts.jobs.enqueue(tx, assemblyQueue, lost));
    const [dead] = await eventually('the dead job', async () => {
      const found = await json<DeadJob[]>(registerJobs, 'jobs', 'dead');
      return found.length > 0 ? found : undefined;
    });
    expect(dead).toMatchObject({ queue: 'assembly', data: lost });
    expect(await run(registerJobs, 'jobs', 'dead')).toContain(`order ${lost.orderKey} does not exist`);
    expect(await json<QueueOverview[]>(registerJobs, 'jobs')).toContainEqual(
      expect.objectContaining({ queue: 'assembly', dead: 1 }),
    );

    expect(await json(registerJobs, 'jobs', 'redrive', 'assembly', dead?.id ?? '')).toEqual({
      queue: 'assembly',
      moved: 1,
    });
    await eventually('the same end', async () => {
      const found = await json<DeadJob[]>(registerJobs, 'jobs', 'dead');
      return found.length === 1 && found[0]?.id !== dead?.id ? found : undefined;
    });
  });

  it('lists the valid queues when given an unknown one', async () => {
    await expect(run(registerJobs, 'jobs', 'redrive', 'nothing')).rejects.toThrow(
      /expected a queue \(assembly, .*found nothing/,
    );
  });
});

describe('lastro audit verify', () => {
  it('reports an intact audit trail, and names the broken seal with exit code 1 after tampering', async () => {
    await desk.place(orderOf('alone'));
    await transactionsOver(desk.db);
    const { db, keys, store, clock } = desk.parts;
    await sealAudit({ db, keys, store: store.store, clock });
    const env = { DATABASE_URL: desk.databaseUrl, LASTRO_HOME: desk.home };
    const verify = () => runCommand(registerAudit, ['audit', 'verify'], { pool: db, env });

    const intact = await verify();
    expect(intact.stdout).toMatch(/^Intact\.\n/);
    expect(intact.exitCode).toBe(0);

    await desk.db.query('ALTER TABLE trilha_auditoria DISABLE TRIGGER USER');
    await desk.db.query("UPDATE trilha_auditoria SET quem = 'someone else'");
    await desk.db.query('ALTER TABLE trilha_auditoria ENABLE TRIGGER USER');
    const tampered = await verify();
    expect(tampered.stdout).toMatch(/^NOT intact\.\n.*seal 1: a row was changed/s);
    expect(tampered.exitCode).toBe(1);
  });
});
