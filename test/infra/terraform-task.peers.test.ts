import { execFile, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

const script = fileURLToPath(new URL('../../infra/terraform/scripts/lastro-task', import.meta.url));
const hasTools = spawnSync('sh', ['-c', 'command -v aws && command -v jq']).status === 0;
const networkConfiguration = { awsvpcConfiguration: { subnets: ['subnet-1'], securityGroups: ['sg-1'] } };

type Request = { nextToken?: string };
type Result = { code: unknown; stdout: string; stderr: string; started: unknown };

/**
 * Runs `lastro-task` with the real AWS CLI against a fake AWS endpoint. The ECS task stops with the container
 * state `container`, and `pages` are its log pages.
 */
const runTask = async (args: string[], container: object, pages: string[][] = []): Promise<Result> => {
  let started: unknown;
  const operations: Record<string, (request: Request) => object> = {
    DescribeServices: () => ({ services: [{ networkConfiguration }] }),
    RunTask: (request) => {
      started = request;
      return { tasks: [{ taskArn: 'arn:aws:ecs:sa-east-1:111122223333:task/lastro/1' }], failures: [] };
    },
    DescribeTasks: () => ({ tasks: [{ lastStatus: 'STOPPED', containers: [container] }] }),
    GetLogEvents: ({ nextToken = '0' }) => ({
      events: (pages[Number(nextToken)] ?? []).map((message) => ({ message })),
      nextForwardToken: String(Math.min(Number(nextToken) + 1, pages.length)),
    }),
  };
  await using server = createServer(async (request, response) => {
    const operation = operations[String(request.headers['x-amz-target']).split('.')[1] ?? ''];
    const body = operation?.((await json(request)) as Request);
    response.writeHead(body ? 200 : 400).end(JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const env = {
    PATH: process.env['PATH'],
    AWS_ENDPOINT_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_EC2_METADATA_DISABLED: 'true',
    LASTRO_TASK_POLL_SECONDS: '0',
  };
  return await new Promise((resolve) =>
    execFile(script, ['--region', 'sa-east-1', ...args], { env }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr, started }),
    ),
  );
};

describe.skipIf(!hasTools)(
  'the lastro-task script, which runs a Lastro command as an ECS task (needs the AWS CLI and jq)',
  () => {
    it('lastro-task passes its arguments to the container unchanged, prints every page of output and returns the exit code', async () => {
      const command = ['sql', '--json', `SELECT 'a "b" $c'\nFROM t`];
      const result = await runTask(command, { exitCode: 3 }, [['one', '{"level":"warn"}'], [], ['two']]);
      expect(result).toMatchObject({
        code: 3,
        stdout: 'one\ntwo\n',
        stderr: expect.stringContaining('{"level":"warn"}'),
        started: {
          taskDefinition: 'lastro-command',
          networkConfiguration,
          overrides: { containerOverrides: [{ name: 'command', command }] },
        },
      });
    });

    it('the lastro-task script exits with 125 and prints the reason if the container of the ECS upgrade task never started', async () => {
      const result = await runTask(['--upgrade'], { reason: 'CannotPullContainerError' });
      expect(result).toMatchObject({
        code: 125,
        stderr: expect.stringContaining('the command did not run: CannotPullContainerError'),
        started: { taskDefinition: 'lastro-upgrade' },
      });
    });
  },
);
