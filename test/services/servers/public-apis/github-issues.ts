import { definePipeline, secret } from '../../../../src/library/index.ts';

export default definePipeline({
  name: 'github_issues',
  about: 'Issues of one repository, by their last change',
  source: {
    kind: 'http',
    base: { env: 'GITHUB_URL', default: 'https://api.github.com' },
    path: '/repos/acme/app/issues?state=all&per_page=100&since={since}',
    headers: { authorization: secret('GITHUB_TOKEN', 'Bearer '), 'user-agent': 'lastro' },
    pagination: { kind: 'link' },
    incremental: { field: 'updated_at' },
  },
  windows: [{ every: 'day', from: '2024-01-01' }],
  silver: {
    columns: {
      id: { type: 'long' },
      state: { type: 'string' },
      author: { type: 'string', from: 'user.login' },
      updated_at: { type: 'timestamptz' },
    },
    key: ['id'],
    newest: ['updated_at'],
  },
});
