// A bank's daily closing, written from the manual of release 0.7.0. Its steps build on each other. Release 0.8.0 changed
// four of its results, so each `changedStep` is followed by the remedy that the checklist in releases/0.8.0.md gives.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { startPlainS3 } from '../../../services/servers/s3.ts';
import { put, until } from '../../driver.ts';
import type { OpenScripts } from '../../second-day.ts';
import { awaitAlert, step } from '../bank/calls.ts';
import { type BankApi, startBankApi } from './bank-api.ts';
import { deskSteps, webhookKey } from './desk.ts';
import { consolidationSteps, loadSteps } from './files.ts';
import { peopleSteps } from './people.ts';
import { paymentsPipeline, pipelineSteps } from './pipelines.ts';

const routes = {
  receivers: { risco: { name: 'Risco', addresses: [{ webhook: 'ALERT_HOOK' }] } },
  routes: [{ match: { name: 'CheckFailed', pipeline: 'pagamentos' }, tell: 'risco' }],
};

const operationSteps = (api: BankApi) => ({
  'alerts check accepts the routes': step(
    async ({ lastro }) => (await lastro.run('alerts', 'check')).code,
    0,
  ),
  'a silence is kept': step(async ({ cli, operator, day }) => {
    if (day === 1) {
      await cli(
        'alerts silence --match name=PartnerAway --match partner=people --hours 48 --reason Manutenção',
      );
    }
    return JSON.stringify(await operator.call('/v1/silences')).includes('PartnerAway');
  }, true),
  'the failed check is sent as an alert, which keeps its id': step(async (bank) => {
    const { id } = await awaitAlert(bank, 'CheckFailed');
    await until("the alert's message", async () => api.listRequests('/alerts').length > 0);
    if (bank.day === 1) await bank.operator.call(`/v1/alerts/${id}/acknowledge`, {});

    return id === (await bank.fromFirstDay('alert', () => id));
  }, true),
  'a base backup is taken, and all of them verify': step(async ({ cli, lastro }) => {
    await cli('backup base');
    return (await lastro.run('backup', 'verify')).code;
  }, 0),
  'doctor passes': step(
    async ({ lastro }) => {
      const { code, stdout } = await lastro.run('doctor', '--json');
      return [code, JSON.parse(stdout).filter(({ status }) => status === 'fail')];
    },
    [0, []],
  ),
});

export const closingScripts: OpenScripts = async (folder, stack) => {
  const api = await startBankApi(stack);
  const s3 = await startPlainS3();
  stack.defer(s3.close);
  s3.objects.set('extratos/vendas/sp/1.csv', Buffer.from('loja,valor\nsp,100\n'));
  s3.objects.set('extratos/vendas/_sem_uf/1.csv', Buffer.from('loja,valor\nweb,7\n'));

  return {
    scripts: {
      ...deskSteps(api),
      ...loadSteps(s3),
      ...consolidationSteps,
      ...pipelineSteps(api),
      ...peopleSteps,
      ...operationSteps(api),
    },
    configure: (site) => {
      const credit = {
        url: `${api.url}/orders`,
        areas: ['JUR01'],
        signingSecrets: [{ file: 'hook.secret' }],
      };
      put(site, 'hook.secret', `whsec_${webhookKey.toString('base64')}`);
      put(site, 'connections.yml', { webhooks: { credit } });
      put(site, 'routes.yml', routes);
      put(site, 'pipelines/pagamentos.ts', paymentsPipeline(api));

      Object.assign(site.env, {
        LASTRO_CONNECTIONS: 'connections.yml',
        ALERT_ROUTES: 'routes.yml',
        ALERT_HOOK: `${api.url}/alerts`,
        BACKUP_STORE: pathToFileURL(join(folder, 'backups')).href,
        WEBHOOK_ALLOW_PRIVATE: 'true',
        SQL_API_SECONDS: '240',
      });
    },
  };
};
