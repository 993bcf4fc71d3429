import { expect, it } from 'vitest';
import { parseConfig } from '../config.ts';
import { streamSettings } from './stream-settings.ts';

it("parses a setting that lists named Kafka, Kinesis and outbox streams into each stream's name and connection details", () => {
  expect(
    streamSettings.parse(
      ' powers=kafka://a:9092,b:9093/partners.powers\n people=kafka+ssl://desk:p%40ss@c:9096/people\n cards=kinesis://sa-east-1/card.events messages=outbox: ',
    ),
  ).toEqual([
    {
      name: 'powers',
      source: { kind: 'kafka', topic: 'partners.powers', brokers: ['a:9092', 'b:9093'], tls: false },
    },
    {
      name: 'people',
      source: {
        kind: 'kafka',
        topic: 'people',
        brokers: ['c:9096'],
        tls: true,
        login: { username: 'desk', password: 'p@ss' },
      },
    },
    { name: 'cards', source: { kind: 'kinesis', region: 'sa-east-1', stream: 'card.events' } },
    { name: 'messages', source: { kind: 'outbox' } },
  ]);
});

it("parses a Kafka stream's connection name and key format; KAFKA_BROKERS also accepts a connection name, a broker list or a URL", () => {
  expect(streamSettings.parse('contas=kafka:main/ex.contas?key=long')).toEqual([
    { name: 'contas', source: { kind: 'kafka', topic: 'ex.contas', connection: 'main', keyFormat: 'long' } },
  ]);
  const feedback = (KAFKA_BROKERS: string) => parseConfig({ KAFKA_BROKERS }).KAFKA_BROKERS;
  expect(feedback('kafka:9092,b:9093')).toEqual({ brokers: ['kafka:9092', 'b:9093'], tls: false });
  expect(feedback('kafka+ssl://u:p@a:9096')).toMatchObject({ tls: true, login: { password: 'p' } });
  expect(feedback('kafka:main')).toEqual({ connection: 'main' });
  expect(() => feedback('kafka+ssl://u:hunter2@a')).toThrow('found a secret value');
});

it.each([
  'a=kafka:main/topic?key=secret',
  'powers',
  'powers=kafka://secret/topic',
  'Powers=outbox:',
  'a=kafka://u:secret@b/topic',
  'a=kinesis://secret',
  'a=kafka://u:100%secret@b:9092/topic',
  'a=outbox: a=outbox:',
])('rejects the stream setting %s without repeating its value in the error message', (text) => {
  const { error } = streamSettings.safeParse(text);
  expect(error?.message).toMatch(/expected name=|stream name is used twice/);
  expect(error?.message).not.toContain('secret');
});
