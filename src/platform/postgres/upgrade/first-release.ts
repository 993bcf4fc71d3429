import type { Db } from '../pool.ts';

/** The checksums of the migrations of release 0.1.0, in order. Release 0.2.0 replaced them with another series. */
const checksums = [
  'f94e7c58650ed18ee05a2501d1c17c0fecc6053b453d87820454a9e3cf3b9724',
  '32c21e00a9a711c9ede20874dda73a3fac662b1319d0cd8a844896b1db103545',
  '96e18625e6c6fbcced1861f9abffc5085e15de16a95078ebdd228e524cca3518',
  '5f49d78cea8514f727783c3db3bd951ed8ea380a1a3cd51cf5f7151302d2b209',
  'cc9187a73c6e5e30797fb7cc744e5035ba36f4c1e27307564f0b68a277316f1d',
  'd06fa342487db01b032166e702f663009dd31f201f8d780526febcff4887fd00',
  '0ab7c5db699c9d6f81680e1b5ff6ad54a1d50843c7e003c7f8e742bbcb103cac',
  'b73c9868dbe5584093d21dfcc0eff8246aac7315d61241a92126b5594417f8c8',
  'a59092f133f1c354cd00ac8261e98e9f7b54b9eb3143d4a79a5632a38dcb4b27',
  'a95d047e162e52a048686848ab19f30913fa27ab3420eff0d1f9c3136fe4aa69',
  '66f739634c9468998ff1aca023f59b021aa05af9541edc2f31bce3faab11b413',
  'ef1de7908aaa3ef7f21aa06a6ddf5f8cd4841f7506d5ca0a6abbde913ebb219d',
];

/** Whether these applied migrations, in order, are those of release 0.1.0. */
export const isFirstRelease = (applied: readonly { checksum: string }[]): boolean =>
  applied.map(({ checksum }) => checksum).join() === checksums.join();

/**
 * The row of `lastro_migrations` that marks a database converted from 0.1.0. Releases 0.1.0 and 0.2.0 do not
 * recognise it and refuse to start. That is intended: 0.2.0 would delete whole orders, and would apply access
 * revocations meant only for reports to every API route.
 */
export const conversionMarker = { number: 0, name: 'upgrade from 0.1.0' } as const;

/** Whether the database was created by release 0.1.0 and converted since. */
export const wasConverted = async (db: Db): Promise<boolean> => {
  const { rowCount } = await db.query('SELECT FROM lastro_migrations WHERE number = $1', [
    conversionMarker.number,
  ]);
  return rowCount === 1;
};
