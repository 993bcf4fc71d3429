/** A minimal browser for sign-in tests, which handles redirects and cookies. */
export type PlainBrowser = {
  readonly go: (
    address: string,
    options?: { form?: Record<string, string>; json?: unknown; headers?: Record<string, string> },
  ) => Promise<{ status: number; url: string; text: string }>;
  /** Cookies with their Set-Cookie lines, keyed by name, or by name and path if the path is not `/`. */
  readonly cookies: Map<string, { name: string; value: string; path: string; line: string }>;
};

/** Opens a browser that follows redirects until it reaches a page or a URL that starts with `stopAt`. */
export const openBrowser = ({ stopAt }: { stopAt?: string } = {}): PlainBrowser => {
  const cookies: PlainBrowser['cookies'] = new Map();
  const go: PlainBrowser['go'] = async (address, { form, json, headers = {} } = {}) => {
    const url = new URL(address);
    const sent = [...cookies].filter(([, { path }]) => url.pathname.startsWith(path));
    const body = form ? new URLSearchParams(form) : json === undefined ? null : JSON.stringify(json);
    const answer = await fetch(url, {
      redirect: 'manual',
      method: body === null ? 'GET' : 'POST',
      headers: {
        cookie: sent.map(([, { name, value }]) => `${name}=${value}`).join('; '),
        ...(json === undefined ? {} : { 'content-type': 'application/json' }),
        ...headers,
      },
      body,
    });
    for (const line of answer.headers.getSetCookie()) {
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(line) ?? [];
      const path = /path=([^;]+)/i.exec(line)?.[1] ?? '/';
      const key = path === '/' ? name : `${name} ${path}`;
      if (/max-age=0|01 jan 1970/i.test(line)) cookies.delete(key);
      else cookies.set(key, { name, value, path, line });
    }
    const to = answer.headers.get('location');
    const next = to === null ? '' : new URL(to, url).href;
    if (next !== '' && !(stopAt && next.startsWith(stopAt))) return go(next);
    return { status: answer.status, url: next || url.href, text: await answer.text() };
  };
  return { go, cookies };
};
