import { expect, it } from 'vitest';
import { post } from './post.ts';

it("does not quote a webhook's secret from an error page that repeats the URL", async () => {
  const body = Buffer.from('Blocked: %2Fhooks%2FpathSecret1?v=1&amp;sig=querySecret2');
  const sendAlert = async () => ({ status: 403, headers: {}, body });
  await expect(
    post({ sendAlert }, 'https://chat.example/hooks/pathSecret1?v=1&sig=querySecret2', {}),
  ).rejects.toThrow('chat.example returned 403: Blocked: %2Fhooks%2F***?v=1&amp;sig=***');
});
