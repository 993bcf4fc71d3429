import { definePipeline, secret } from '../../../../src/library/index.ts';

export default definePipeline({
  name: 'github_comments',
  about: 'Comments of the issues that changed',
  source: {
    kind: 'http',
    base: { env: 'GITHUB_URL', default: 'https://api.github.com' },
    parent: {
      path: '/repos/acme/app/issues?state=all&per_page=100&since={since}',
      pagination: { kind: 'link' },
      slice: { issue: 'number' },
    },
    path: '/repos/acme/app/issues/{slice.issue}/comments?per_page=100',
    headers: { authorization: secret('GITHUB_TOKEN', 'Bearer '), 'user-agent': 'lastro' },
    pagination: { kind: 'link' },
    incremental: { field: 'updated_at' },
  },
  windows: [{ every: 'day', from: '2024-01-01' }],
  silver: {
    columns: { id: { type: 'long' }, issue: { type: 'int', from: { slice: 'issue' } } },
    key: ['id'],
  },
});
