// What an offline verifier says about the orders of a later release.
import { CompactSign, decodeJwt, decodeProtectedHeader, exportJWK, generateKeyPair } from 'jose';
import { type Lastro, openLastro, put } from '../driver.ts';
import { installRelease } from '../releases.ts';
import type { Script } from '../scripts.ts';
import { read } from './daily.ts';
import { openLender, verify } from './lender.ts';

/** Places an order, and gives its PDF and its JSON to both verifiers. */
const verifyNewOrder =
  (name: string, fields: object) =>
  async (current: Lastro): Promise<unknown> => {
    const { place, save } = await openLender(current, 2);
    await save(await place('soleAttorney', name, fields), name);

    const verifyWith = (lastro: Lastro) =>
      Array.fromAsync([`${name}.pdf`, `${name}.json`], (file) => verify(lastro, file));
    const old = openLastro(installRelease('0.6.0'), current.site);
    return { old: await verifyWith(old), current: await verifyWith(current) };
  };

/** Writes an order as a future desk might: with its own key, and a later engine and input version. */
const writeFutureOrder = async (lastro: Lastro): Promise<void> => {
  const { orderKey, parties } = JSON.parse(read(lastro, 'one-act.json'));
  const [{ certificate, input }] = parties;
  const { alg = '', kid, typ } = decodeProtectedHeader(certificate);
  const { privateKey, publicKey } = await generateKeyPair(alg);

  const payload = Buffer.from(JSON.stringify({ ...decodeJwt(certificate), engineVersion: '99' }));
  const signed = await new CompactSign(payload).setProtectedHeader({ alg, kid, typ }).sign(privateKey);
  put(lastro.site, 'future.json', {
    orderKey,
    parties: [{ certificate: signed, input: { ...input, version: 99 } }],
  });
  put(lastro.site, 'future-keys.json', { keys: [{ ...(await exportJWK(publicKey)), alg, kid, use: 'sig' }] });
};

const verified = ['0 verified', '0 verified'];
const refused = ['1 not_authentic unknown_format', '1 not_authentic unknown_format'];

export const verifierScripts: Record<string, Script> = {
  'the old verifier accepts a new order with one act': {
    secondDay: verifyNewOrder('one-act', {}),
    result: { old: verified, current: verified },
  },
  'the old verifier refuses an order with further acts': {
    secondDay: verifyNewOrder('two-acts', { furtherActs: [{ power: 'encumber_real_estate' }] }),
    result: { old: refused, current: verified },
  },
  "today's verifier reports a later engine, not a forgery": {
    secondDay: async (lastro) => {
      await writeFutureOrder(lastro);
      return verify(lastro, 'future.json', 'future-keys.json');
    },
    result: '1 unknown_engine',
  },
};
