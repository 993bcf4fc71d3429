import { ApiProblem, problemOf } from '../../api/problem.ts';
import { useAction } from '../../parts/action.ts';
import { saveFile } from '../../parts/save-file.ts';

/**
 * Returns an action that downloads a generated file. Unlike a link, it shows an error response on the page
 * instead of saving it as a file.
 */
export const useDownload = () =>
  useAction(async (path: string, query: Record<string, string>, body?: object) => {
    const response = await fetch(`${path}?${new URLSearchParams(query)}`, {
      cache: 'no-store',
      redirect: 'error',
      ...(body && {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      }),
    }).catch(() => {
      throw new ApiProblem({ type: 'no-answer', status: 0, title: 'no answer' });
    });
    if (!response.ok) throw await problemOf(response);
    const name = /filename="(.+)"/.exec(response.headers.get('content-disposition') ?? '')?.[1] ?? '';
    saveFile(await response.blob(), name);
  });
