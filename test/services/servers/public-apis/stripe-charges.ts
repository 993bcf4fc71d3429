import { definePipeline, secret } from '../../../../src/library/index.ts';

export default definePipeline({
  name: 'stripe_charges',
  about: 'Charges by day of creation',
  source: {
    kind: 'http',
    base: { env: 'STRIPE_URL', default: 'https://api.stripe.com' },
    path: '/v1/charges?limit=100&created[gte]={from:epoch}&created[lt]={to:epoch}',
    headers: { authorization: secret('STRIPE_KEY', 'Bearer ') },
    records: 'data',
    pagination: { kind: 'cursor', at: 'data.-1.id', param: 'starting_after', hasMore: 'has_more' },
  },
  windows: [{ every: 'day', from: '2024-01-01', lookback: 7 }],
  silver: {
    columns: {
      id: { type: 'string' },
      amount: { type: 'long' },
      status: { type: 'string' },
      created: { type: 'timestamptz', format: 'epoch' },
    },
    key: ['id'],
  },
});
