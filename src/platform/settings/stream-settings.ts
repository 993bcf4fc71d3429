import { z } from 'zod';
import { type KafkaAddress, parseKafkaAddress } from './kafka-address.ts';

const keyFormats = ['auto', 'text', 'long', 'int', 'hex'] as const;

/** How the bytes of a Kafka key become text. */
export type KeyFormat = (typeof keyFormats)[number];

/** A Kafka topic and its brokers. */
export type KafkaTopic = KafkaAddress & {
  readonly kind: 'kafka';
  readonly topic: string;
  readonly keyFormat?: KeyFormat;
};

/** An Amazon Kinesis stream. Credentials come from the standard AWS configuration. */
export type KinesisStream = { readonly kind: 'kinesis'; readonly region: string; readonly stream: string };

/** The stream of messages that Lastro's signature-order service itself sends through its outbox. */
export type DeskMessages = { readonly kind: 'outbox' };

/** A stream's name and the source of its events. The events are stored in the table `bronze.<name>`. */
export type StreamSetting = {
  readonly name: string;
  readonly source: KafkaTopic | KinesisStream | DeskMessages;
};

const entry = /^(?<name>[a-z][a-z0-9_]{0,62})=(?<address>\S+)$/;

const kafkaTopic = /^(?<cluster>.+)\/(?<topic>[\w.-]+)(?:\?key=(?<key>\w+))?$/;

const kinesisAddress = /^kinesis:\/\/(?<region>[a-z]{2}(?:-[a-z]+)+-\d)\/(?<stream>[\w.-]{1,128})$/;

const parseAddress = (address: string): StreamSetting['source'] | undefined => {
  if (address === 'outbox:') return { kind: 'outbox' };
  const { region, stream } = kinesisAddress.exec(address)?.groups ?? {};
  if (region !== undefined && stream !== undefined) return { kind: 'kinesis', region, stream };
  const { cluster = '', topic, key } = kafkaTopic.exec(address)?.groups ?? {};
  const brokers = parseKafkaAddress(cluster);
  const keyFormat = keyFormats.find((format) => format === key);
  if (!brokers || topic === undefined || keyFormat !== key) return undefined;
  return { kind: 'kafka', topic, ...brokers, ...(keyFormat && { keyFormat }) };
};

/**
 * Parses stream settings such as `powers=kafka://broker:9092/partners.powers messages=outbox:`. Errors do not
 * quote addresses, which may contain passwords.
 */
export const streamSettings = z.string().transform((text, context): readonly StreamSetting[] => {
  const found = text
    .split(/\s+/)
    .filter((part) => part !== '')
    .map((part, at): StreamSetting | undefined => {
      const { name, address } = entry.exec(part)?.groups ?? {};
      const source = address === undefined ? undefined : parseAddress(address);
      if (name !== undefined && source !== undefined) return { name, source };
      context.addIssue(
        `entry ${at + 1} is not valid; expected name=kafka://host:port,host:port/topic ` +
          '(kafka+ssl:// for TLS), name=kafka:connection/topic (either may end in ?key=text, ' +
          'long, int or hex), name=kinesis://region/stream or name=outbox:',
      );
      return undefined;
    });
  const streams = found.filter((stream) => stream !== undefined);
  if (new Set(streams.map(({ name }) => name)).size < streams.length) {
    context.addIssue('a stream name is used twice');
  }
  return streams;
});
