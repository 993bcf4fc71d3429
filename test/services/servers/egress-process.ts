import { Registry } from 'prom-client';
import { openDynamoDb } from '../../../src/archive/dynamodb/client.ts';
import { openPartners } from '../../../src/partners/partners.ts';
import { openKinesisStream } from '../../../src/pipelines/streams/kinesis-source.ts';
import { silentLog } from '../../../src/platform/log.ts';
import { openSqs } from '../../../src/platform/messaging/sqs.ts';
import { openWebhooks } from '../../../src/platform/messaging/webhooks.ts';
import { useProxy } from '../../../src/platform/proxy.ts';
import { openS3Store } from '../../../src/platform/store/s3.ts';

// Makes one request through each of Lastro's outbound clients. Responses are ignored; the test checks which
// hosts were contacted.

useProxy();
const region = 'sa-east-1';
const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
const message = { id: 'msg_1', orderKey: 'ord_1', body: '{}', at: new Date() };
const { store } = openS3Store('s3://lake-example/tables', { region, credentials });
const webhooks = openWebhooks({
  secret: `whsec_${Buffer.from('a test secret of 24 byte').toString('base64')}`,
  allowPrivate: true,
  clock: () => new Date(),
});
const partners = openPartners({
  baseUrl: 'https://partners.example',
  timeoutMs: 10_000,
  metrics: new Registry(),
  log: silentLog(),
});
await Promise.allSettled([
  partners.domains({ requestId: 'req_1' }),
  fetch('https://issuer.example/keys'),
  webhooks.send('https://hook.example/results', message),
  openSqs({ region, store }).send(`https://sqs.${region}.amazonaws.com/1/results`, message),
  openKinesisStream({ kind: 'kinesis', stream: 'cards', region }).read(new Map(), 0),
  openDynamoDb({ table: 'orders', region, credentials }).table.describe(),
  store.put('a', 'b'),
  store.get('a'),
]);
process.exit();
