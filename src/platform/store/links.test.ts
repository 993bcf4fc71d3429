import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { contentDisposition, linkSigner, verifySignedPath } from './links.ts';

const secret = Buffer.alloc(32, 7);
const at = (iso: string) => ({ secret, clock: () => new Date(iso) });
const signer = linkSigner({ ...at('2026-11-22T12:00:00Z'), baseUrl: 'https://desk.example/' });
const pathOf = (url: string): string => url.slice('https://desk.example'.length);

describe('signed links', () => {
  it('accepts a signed link until it expires', async () => {
    const link = pathOf(await signer('relatórios/a b.csv', { expiresInSeconds: 60, filename: 'ordens.csv' }));
    expect(verifySignedPath(at('2026-11-22T12:00:59Z'), link)).toEqual({
      key: 'relatórios/a b.csv',
      filename: 'ordens.csv',
    });
    expect(verifySignedPath(at('2026-11-22T12:01:00Z'), link)).toBe('expired');
  });

  it('rejects a signed link if any part was changed', async () => {
    const link = pathOf(await signer('a/b', { expiresInSeconds: 60 }));
    const now = at('2026-11-22T12:00:00Z');
    const changed = [
      link.replace('a/b', 'a/c'),
      link.replace(/expires=(\d)/, 'expires=9'),
      `${link}&filename=x`,
      link.replace(/.$/, (last) => (last === 'A' ? 'B' : 'A')),
    ];
    for (const path of changed) expect(verifySignedPath(now, path)).toBe('invalid');
    for (const path of ['/other', '/v1/objects/a', `${link}&expires=1`, link.replace('a/b', '..%2Fb')]) {
      expect(verifySignedPath(now, path)).toBe('invalid');
    }
    const other = { secret: Buffer.alloc(32, 8), clock: now.clock };
    expect(verifySignedPath(other, link)).toBe('invalid');
  });

  it("rejects a signed link's lifetime if it is zero or more than a week", async () => {
    await expect(signer('a', { expiresInSeconds: 0 })).rejects.toThrow(RangeError);
    await expect(signer('a', { expiresInSeconds: 8 * 24 * 3600 })).rejects.toThrow(RangeError);
  });

  // Arbitrary Unicode text, generated from code points because `fc.string` over all characters takes seconds
  // to initialise.
  const anyText = fc
    .array(fc.oneof(fc.nat(0x7f), fc.nat(0xd7ff), fc.integer({ min: 0xe000, max: 0x10ffff })))
    .map((points) => String.fromCodePoint(...points));

  it('escapes any file name safely in Content-Disposition', () => {
    fc.assert(
      fc.property(anyText, (name) => {
        const value = contentDisposition(name);
        expect(value).toMatch(/^attachment; filename="[ !#-$&-[\]-~]*"; filename\*=UTF-8''[\w.~!%-]*$/);
      }),
    );
  });
});
