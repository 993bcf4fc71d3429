import { definePipeline, secret } from '../../../../src/library/index.ts';

export default definePipeline({
  name: 'asaas_payments',
  about: 'Payments by day of creation',
  source: {
    kind: 'http',
    base: { env: 'ASAAS_URL', default: 'https://api.asaas.com' },
    path: '/v3/payments?dateCreated[ge]={from:date}&dateCreated[le]={last:date}&offset={offset}&limit={limit}',
    headers: { access_token: secret('ASAAS_KEY'), 'user-agent': 'lastro' },
    records: 'data',
    pagination: { kind: 'offset', size: 100, total: 'totalCount', hasMore: 'hasMore' },
  },
  zone: 'America/Sao_Paulo',
  windows: [{ every: 'day', from: '2024-01-01', lookback: 30 }],
  silver: {
    columns: {
      id: { type: 'string' },
      created: { type: 'date', from: 'dateCreated' },
      value: { type: 'decimal(18,2)' },
      status: { type: 'string' },
    },
    key: ['id'],
  },
});
