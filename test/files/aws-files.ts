// Files as AWS's documentation describes them: "DynamoDB table export output format", and "Log group-level
// subscription filters" with Firehose's "Amazon S3 object name format".

import { hash } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';

export type Files = Record<string, string | Buffer>;

/** The files of an export, by their paths in its folder. Each of `parts` is one data file's items. */
export const dynamoDbExport = (parts: Iterable<readonly object[]>, summary: object = {}): Files => {
  const folder = 'daily/AWSDynamoDB/01700000000000-0a1b2c3d';
  const files: Files = { _started: '' };

  const entries = Array.from(parts, (items, at) => {
    const path = `data/part${at}.json.gz`;
    const bytes = gzipSync(items.map((Item) => `${JSON.stringify({ Item })}\n`).join(''));
    files[path] = bytes;
    return {
      itemCount: items.length,
      md5Checksum: hash('md5', bytes, 'base64'),
      etag: `${hash('md5', bytes)}-1`,
      dataFileS3Key: `${folder}/${path}`,
    };
  });

  files['manifest-files.json'] = entries.map((entry) => `${JSON.stringify(entry)}\n`).join('');
  files['manifest-summary.json'] = JSON.stringify({
    version: '2020-06-30',
    manifestFilesS3Key: `${folder}/manifest-files.json`,
    itemCount: entries.reduce((sum, { itemCount }) => sum + itemCount, 0),
    outputFormat: 'DYNAMODB_JSON',
    ...summary,
  });
  return files;
};

export const writeFiles = async (folder: string, files: Files): Promise<string> => {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), content);
  }
  return folder;
};

/** One record of a subscription, with these messages by their event ids. */
export const logRecord = (messages: Readonly<Record<string, string>>, messageType = 'DATA_MESSAGE'): string =>
  JSON.stringify({
    messageType,
    owner: '111122223333',
    logGroup: '/ecs/credito',
    logStream: 'api/1',
    subscriptionFilters: ['lake'],
    logEvents: Object.entries(messages).map(([id, message]) => ({
      id,
      timestamp: 1_709_294_400_123,
      message,
    })),
  });

/** What Firehose writes by default: one gzip member for each record. */
export const firehoseObject = (...records: readonly string[]): Buffer =>
  Buffer.concat(records.map((record) => gzipSync(record)));

export const firehoseKey = (nth: number): string =>
  `2024/03/01/12/logs-1-2024-03-01-12-00-00-3f2b8c1e-7d4a-4e9b-a6c5-${String(nth).padStart(12, 'f')}`;
